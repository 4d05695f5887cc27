import { isObject } from '../../../base/is-object.ts'
import { parseJson } from '../../../base/json/parse-json.ts'
import { flagdMessageBytesMax } from '../../../base/limits.ts'
import type { Json } from '../../../evaluation/model/model.ts'
import type { ExportedFlagd } from './export-flagd.ts'

/** How many characters fit in a message, leaving headroom for UTF-8. */
export const messageTextMax = 0.8 * flagdMessageBytesMax

/** Some providers insert references by a regular expression, in which these characters have a meaning. */
const special = /[\\$]/

type Flags = ReadonlyMap<string, ExportedFlagd>

/**
 * Decides which conditions to inline and which to share through `$ref`. References make the Python provider read all
 * flags three times instead of twice, so they are only used if they save a third of the text or the flags would exceed
 * the message limit. Yields after each flag.
 *
 * The Python provider does not validate flags against flagd's schema, so for it flags can share their whole targeting.
 */
export function* shareConditions(items: Flags, isPython: boolean): Generator<undefined, Flags> {
  const own = isPython ? yield* eachFlag(items, withoutMergedLists) : items
  const listParts = isPython ? (targeting: Json) => [targeting] : listConditions
  const names = yield* sharedNames(own, listParts)
  return yield* eachFlag(own, (item) => withReferences(item, names))
}

function* eachFlag(items: Flags, change: (item: ExportedFlagd) => ExportedFlagd): Generator<undefined, Flags> {
  const changed = new Map<string, ExportedFlagd>()
  for (const [key, item] of items) {
    changed.set(key, change(item))
    yield
  }
  return changed
}

const mergedList = '{"merge":[{"var":"'
/** The rest of a list that contains only one attribute. */
const singleAttribute = /^([^"\\]*)"\}\]\}/

/** Python's engine has the same result for `{"merge": VALUE}`, and garbage collection is faster with fewer lists. */
function withoutMergedLists({ flag, evaluators }: ExportedFlagd): ExportedFlagd {
  if (flag.targeting === undefined) return { flag, evaluators }
  const [start = '', ...rests] = JSON.stringify(flag.targeting).split(mergedList)
  const changed = rests.map((rest) =>
    singleAttribute.test(rest) ? `{"merge":{"var":"${rest.replace(singleAttribute, '$1"}}')}` : mergedList + rest,
  )
  return { flag: { ...flag, targeting: parseJson(start + changed.join('')) as Json }, evaluators }
}

interface Repeated {
  readonly isSegment: boolean
  readonly length: number
  count: number
}

/** Returns the names of the conditions to share, keyed by the name of their segment or by their text. */
function* sharedNames(
  items: Flags,
  listParts: (targeting: Json) => readonly Json[],
): Generator<undefined, ReadonlyMap<string, string>> {
  const repeated = new Map<string, Repeated>()
  const add = (id: string, isSegment: boolean, measure: () => number): number => {
    const one = repeated.get(id) ?? { isSegment, length: measure(), count: 0 }
    one.count++
    repeated.set(id, one)
    return one.length
  }
  let length = 0
  for (const { flag, evaluators } of items.values()) {
    length += JSON.stringify(flag).length
    for (const [name, condition] of Object.entries(evaluators))
      length += add(name, true, () => JSON.stringify(condition).length)
    for (const text of listParts(flag.targeting ?? null).map((part) => JSON.stringify(part)))
      if (!special.test(text)) add(text, false, () => text.length)
    yield
  }
  const isTooLong = length > messageTextMax
  const saved = ({ length, count }: Repeated) => length * (count - 1)
  // The provider for Python searches all flags for each reference, so a condition must save a twentieth.
  const chosen = [...repeated].filter(([, one]) => saved(one) > length / 20 || (isTooLong && one.isSegment))
  const allSaved = chosen.reduce((sum, [, one]) => sum + saved(one), 0)
  if (!isTooLong && allSaved < length / 3) return new Map()
  return new Map(chosen.map(([id, { isSegment }], index) => [id, isSegment ? id : `condition-${index + 1}`]))
}

function withReferences({ flag, evaluators }: ExportedFlagd, names: ReadonlyMap<string, string>): ExportedFlagd {
  const used: Record<string, Json> = {}
  const share = (id: string, condition: Json): Json => {
    const name = names.get(id)
    if (name === undefined) return condition
    used[name] = condition
    return { $ref: name }
  }
  const withSegments = (part: Json): Json => {
    if (Array.isArray(part)) return part.map(withSegments)
    if (!isObject(part)) return part
    const { $ref } = part
    if (typeof $ref === 'string') return share($ref, evaluators[$ref] as Json)
    return Object.fromEntries(Object.entries(part).map(([name, inner]) => [name, withSegments(inner as Json)]))
  }
  const { targeting } = flag
  if (targeting === undefined) return { flag, evaluators }
  if (Object.keys(evaluators).length > 0)
    return { flag: { ...flag, targeting: withSegments(targeting) }, evaluators: used }
  const whole = share(JSON.stringify(targeting), targeting)
  const branches = readBranches(targeting)
  if (whole !== targeting || branches.length === 0) return { flag: { ...flag, targeting: whole }, evaluators: used }
  const conditions = new Set(listConditions(targeting))
  const shared = branches.map((part) => (conditions.has(part) ? share(JSON.stringify(part), part) : part))
  return { flag: { ...flag, targeting: { if: shared } }, evaluators: used }
}

function readBranches(targeting: Json): readonly Json[] {
  return isObject(targeting) && Array.isArray(targeting.if) ? targeting.if : []
}

/** Returns the conditions of an `if`, which are objects. */
function listConditions(targeting: Json): readonly Json[] {
  return readBranches(targeting).filter(
    (part, index, { length }) => isObject(part) && index % 2 === 0 && index + 1 < length,
  )
}
