import type { StaleFlag, StaleReport } from '../schemas.ts'

export interface ListedFlag extends Omit<StaleFlag, 'reasons'> {
  readonly reasons: readonly (StaleFlag['reasons'][number] | 'finished')[]
}

/** Returns the one list that people see. The API keeps finished releases apart, because pipelines fail on `flags`. */
export function listStale({ flags, finished = [] }: StaleReport): readonly ListedFlag[] {
  const stale = new Set(flags.map(({ namespace, key }) => `${namespace}|${key}`))
  const others = finished.filter(({ namespace, key }) => !stale.has(`${namespace}|${key}`))
  return [...flags, ...others.map((flag) => ({ ...flag, reasons: ['finished' as const] }))]
}
