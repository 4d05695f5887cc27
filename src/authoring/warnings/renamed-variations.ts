import { isObject } from '../../base/is-object.ts'
import type { FlagDefinition, Targeting } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { joinPath } from '../../evaluation/model/values/well-formed.ts'
import type { Warning } from './warning.ts'

/** Maps old variation names to new ones. A variation counts as renamed if it kept its value. */
export function findRenamedVariations(
  { variations: before }: Pick<FlagDefinition, 'variations'>,
  { variations: after }: Pick<FlagDefinition, 'variations'>,
): ReadonlyMap<string, string> {
  const added = Object.keys(after).filter((name) => !Object.hasOwn(before, name))
  const removed = Object.keys(before).filter((name) => !Object.hasOwn(after, name))
  const found = removed.flatMap((name) => {
    const next = added.find((one) => sameJson(after[one], before[name]))
    return next === undefined ? [] : [[name, next] as const]
  })
  return new Map(found)
}

/** Updates a definition's prerequisites and conditions to use a flag's new variation names. */
export function withRenamed<T>(definition: T, flag: string, names: ReadonlyMap<string, string>): T {
  const renamed = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(renamed)
    if (!isObject(value)) return value
    const { variations } = value
    const next = Object.fromEntries(Object.entries(value).map(([name, one]) => [name, renamed(one)]))
    const isRequired = value.flag === flag && Array.isArray(variations)
    return isRequired ? { ...next, variations: variations.map((name) => names.get(name) ?? name) } : next
  }
  return renamed(definition) as T
}

/** Settings whose strings name one of the flag's own variations. */
const servingSettings = ['variation', 'offVariation', 'against', 'overrides', 'jsonLogic']

/** Updates a flag's own targeting to use its new variation names. */
export function withOwnRenamed<Settings extends Targeting>(
  flag: Settings,
  names: ReadonlyMap<string, string>,
): Settings {
  const renamed = (value: unknown, isServed: boolean): unknown => {
    if (typeof value === 'string') return (isServed && names.get(value)) || value
    if (Array.isArray(value)) return value.map((item) => renamed(item, isServed))
    if (!isObject(value)) return value
    const entries = Object.entries(value).map(([name, setting]) => {
      const isCondition = name === 'if' && !isServed
      return [name, isCondition ? setting : renamed(setting, isServed || servingSettings.includes(name))]
    })
    return Object.fromEntries(entries)
  }
  return renamed(flag, false) as Settings
}

/** Warns about flags that require a variation that this flag does not have, for example after a rename. */
export function dependentWarnings(
  { key, variations }: Pick<FlagDefinition, 'key' | 'variations'>,
  dependents: readonly FlagDefinition[],
): Warning[] {
  const required = (value: unknown): unknown[] => {
    if (Array.isArray(value)) return value.flatMap(required)
    if (!isObject(value)) return []
    const own = value.flag === key && Array.isArray(value.variations) ? value.variations : []
    return [...own, ...Object.values(value).flatMap(required)]
  }
  return dependents.flatMap((dependent) => {
    const missing = required(dependent).find((name) => !Object.hasOwn(variations, String(name)))
    if (missing === undefined) return []
    const message = `the flag "${dependent.key}" requires the variation ${JSON.stringify(missing)}, which this flag does not have: change "${dependent.key}" too`
    return [{ code: 'VARIATION_REQUIRED', path: 'variations', message, dependent: joinPath('flags', dependent.key) }]
  })
}
