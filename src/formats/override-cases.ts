import type { Condition, Overrides, Serve } from '../evaluation/model/model.ts'

/** A condition and its result. The first matching case decides. */
export interface Case {
  readonly if: Condition
  readonly serve: Serve
}

/** The overrides of one attribute. */
interface OverrideLevel {
  readonly attribute: string
  /** Keyed by variation. */
  readonly valuesOf: Readonly<Partial<Record<string, string[]>>>
}

/** In descending priority. Other attributes have a lower priority and are sorted by name. */
const levelOrder = ['targetingKey', 'group', 'version']

/** Returns the overrides by attribute, sorted by priority. */
export function overrideLevels(overrides: Overrides): OverrideLevel[] {
  const place = (attribute: string) =>
    levelOrder.includes(attribute) ? levelOrder.indexOf(attribute) : levelOrder.length
  return Object.entries(overrides)
    .sort(([a], [b]) => place(a) - place(b) || (a < b ? 1 : -1))
    .map(([attribute, byValue]) => ({
      attribute,
      valuesOf: Object.groupBy(Object.keys(byValue), (value) => byValue[value] as string),
    }))
}

/** Returns overrides as rules, sorted by priority. An override that serves the off variation wins. */
export function overrideCases(overrides: Overrides, offVariation: string | undefined): Case[] {
  const cases = overrideLevels(overrides).flatMap(({ attribute, valuesOf }) =>
    Object.entries(valuesOf).map(
      ([variation, values = []]): Case => ({ if: { attribute, op: 'in', values }, serve: { variation } }),
    ),
  )
  const isOff = ({ serve }: Case) => 'variation' in serve && serve.variation === offVariation
  return [...cases.filter(isOff), ...cases.filter((one) => !isOff(one))]
}
