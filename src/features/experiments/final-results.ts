import { parseJson } from '../../base/json/parse-json.ts'
import type { RegisterChange } from '../../base/register.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { ExperimentReport } from './model/experiment-report.ts'

export interface FinalReport extends ExperimentReport {
  readonly endedAt: string
}

/** The totals of an ended experiment in one environment. They hold no data about individual users. */
export interface FinalResult {
  readonly namespace: string
  /** The comparison's ID, which is reused if the same experiment runs again. */
  readonly id: string
  readonly report: FinalReport
}

const prefix = 'results|'

/**
 * The results of ended experiments. They are stored with the flags, because counters expire and are not backed up.
 * Earlier releases replicate and back up these registers without reading them.
 */
export class FinalResults {
  readonly #catalog: Pick<Catalog, 'registers' | 'currentKey'>
  readonly #byRegister = new Map<string, FinalResult>()

  constructor(catalog: Pick<Catalog, 'registers' | 'currentKey'>) {
    this.#catalog = catalog
    catalog.registers.follow((keys) => {
      for (const key of keys) {
        if (!key.startsWith(prefix)) continue
        const result = decode(catalog.registers.collection.get(key)?.value)
        if (result) this.#byRegister.set(key, result)
        else this.#byRegister.delete(key)
      }
    })
  }

  /** Returns a flag's results, newest first, including those from before a rename. */
  list(namespace: string, key: string, unsaved: readonly FinalResult[]): FinalResult[] {
    return [...new Map([...this.#byRegister, ...this.#findUpdates(unsaved)]).values()]
      .filter((result) => result.namespace === namespace)
      .filter(({ report }) => report.key === key || this.#catalog.currentKey(namespace, report.key) === key)
      .sort((a, b) => Date.parse(b.report.endedAt) - Date.parse(a.report.endedAt))
  }

  /** Returns the registers to write for the results that are new, or more complete than the stored ones. */
  planWrite(results: readonly FinalResult[]): RegisterChange[] {
    return this.#findUpdates(results).map(([key, result]) => ({
      key,
      value: new TextEncoder().encode(JSON.stringify({ schema: 1, ...result })),
    }))
  }

  #findUpdates(results: readonly FinalResult[]): (readonly [string, FinalResult])[] {
    return results.flatMap((result) => {
      for (let run = 0; ; run++) {
        const key = `${prefix}${result.id}|${run}`
        const stored = this.#byRegister.get(key)?.report
        if (stored && !continuesRun(result.report, stored)) continue
        return !stored || hasMoreData(result.report, stored) ? [[key, result] as const] : []
      }
    })
  }
}

/** True if a report of the same comparison includes the ended run's users, as it does after an undo. */
export function continuesRun({ since }: ExperimentReport, { endedAt }: FinalReport): boolean {
  return since !== undefined && Date.parse(since) <= Date.parse(endedAt)
}

/** False once a rollout has moved everyone to one variation, because users who move no longer count. */
export function hasComparison({ events }: Pick<ExperimentReport, 'events'>): boolean {
  return events.some(({ variations }) => variations.filter(({ subjects }) => subjects > 0).length > 1)
}

/** A strict order, so that nodes with different data cannot keep overwriting each other. */
function hasMoreData(report: ExperimentReport, other: ExperimentReport): boolean {
  const measure = ({ sampledOneIn = 1, subjects, events }: ExperimentReport) => {
    const rows = events.flatMap(({ variations }) => variations)
    const sum = (name: 'outcomes' | 'estimate') => rows.reduce((total, row) => total + Math.abs(row[name]), 0)
    return [Number(hasComparison({ events })), sampledOneIn, subjects, sum('outcomes'), sum('estimate')]
  }
  const theirs = measure(other)
  const differences = measure(report).map((amount, index) => amount - (theirs[index] as number))
  return (differences.find((difference) => difference !== 0) ?? 0) > 0
}

function decode(value: Uint8Array | null | undefined): FinalResult | undefined {
  if (!value) return undefined
  try {
    const result = parseJson(new TextDecoder().decode(value)) as unknown as FinalResult & { readonly schema: number }
    return result.schema === 1 && Array.isArray(result.report.events) ? result : undefined
  } catch {
    return undefined
  }
}
