import { getEffectiveSettings } from '../evaluation/model/effective-settings.ts'
import { isInSeconds } from '../evaluation/model/relative-time.ts'
import { withoutCollection } from '../evaluation/model/values/without-collection.ts'
import { walkConditions } from '../evaluation/model/walk-conditions.ts'
import type { ResultSource } from './result-source.ts'

/** A check takes longer than an evaluation. After the first calls, the client checks one in `checkedOneIn`. */
const checkedFirst = 1_000
/** A prime, so that a loop over several contexts reaches each of them. */
const checkedOneIn = 251
/** Maximum values per check, because a context can be large or circular. */
const valuesMax = 200
/** Usual names of times, such as `createdAt` and `signup_date`, for clients without the rules. */
const timeName = /(?:[a-z]At|_at|[Dd]ate|[Tt]ime|[Tt]imestamp|[Ss]ince|[Uu]ntil)$/

/** Returns a function that reports context attributes that rules would misread. For development only. */
export function createAttributeCheck(source: ResultSource, report: (text: string) => void): (context: unknown) => void {
  let calls = 0
  let valuesLeft = 0
  let times: { readonly root: string | undefined; readonly attributes: ReadonlySet<string> } | undefined

  function isTime(attribute: string): boolean {
    if (!source.definitions) return timeName.test(attribute)
    const { root } = source.status
    if (!times || times.root !== root) times = { root, attributes: timeAttributes(source) }
    return times.attributes.has(attribute)
  }

  /** `attribute` is the name in a condition. */
  function check(value: unknown, attribute: string): void {
    if (--valuesLeft < 0) return
    if (typeof value !== 'object' || value === null) {
      if (isInSeconds(value) && isTime(attribute))
        report(
          `The attribute ${attribute} looks like seconds, but before and after read milliseconds. Use a Date, or multiply it by 1000.`,
        )
    } else if (Array.isArray(value)) {
      // Conditions on items name their properties without the list.
      for (const item of value.slice(0, valuesLeft)) check(item, typeof item === 'object' ? '' : attribute)
    } else if (!('toJSON' in value)) {
      const entries = Object.entries(value)
      // Rules do not see the getters of a class.
      const kind = Symbol.toStringTag in value ? value[Symbol.toStringTag] : (value.constructor?.name ?? 'Object')
      if (entries.length === 0 && kind !== 'Object') {
        const place = attribute === '' ? 'the context' : `the attribute ${attribute}`
        report(`Rules cannot read the ${kind} in ${place}. Use an array or a plain object.`)
      }
      for (const [name, inner] of entries)
        check(withoutCollection(inner), attribute === '' ? name : `${attribute}.${name}`)
    }
  }

  return (context) => {
    if (++calls > checkedFirst && calls % checkedOneIn !== 0) return
    valuesLeft = valuesMax
    check(context, '')
  }
}

/** Returns the attributes that conditions compare as milliseconds. */
function timeAttributes(source: ResultSource): ReadonlySet<string> {
  const { flags = [], segments = [] } = source.definitions?.() ?? {}
  const holders = [...flags.map((flag) => getEffectiveSettings(flag, source.environment).targeting), ...segments]
  const conditions = holders.flatMap(walkConditions)
  return new Set(
    conditions.flatMap((one) =>
      'op' in one && /^(?:launchdarkly:)?(?:before|after)$/.test(one.op) ? one.attribute : [],
    ),
  )
}
