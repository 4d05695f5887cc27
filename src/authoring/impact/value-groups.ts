import type { Steps } from '../../base/pauses/steps.ts'
import { toBoolean, toNumber } from '../../evaluation/compile/conditions/operands.ts'
import { countConditionSteps } from '../../evaluation/compile/conditions/steps.ts'
import type { Json } from '../../evaluation/model/model.ts'
import { isRelative } from '../../evaluation/model/relative-time.ts'
import { type AttributeTest, suggestItemLists } from './attribute-tests.ts'
import { equality, findFamily, listSubsets, listValues, membership, suggestValues } from './boundary-values.ts'
import { type Budget, toUnits } from './budget.ts'
import type { IdList, SegmentLists } from './id-lists.ts'
import type { Sides, Snapshot } from './snapshot.ts'

/** What all comparisons in one namespace share. */
export interface Search {
  readonly snapshots: Sides<Snapshot>
  readonly segmentLists: SegmentLists
  readonly budget: Budget
}

/** All the ways in which the two versions of a flag read one attribute. */
export interface Attribute {
  readonly name: string
  readonly tests: readonly AttributeTest[]
  readonly lists: readonly IdList[]
  /** True if a percentage splits users by it. */
  readonly isSubject: boolean
}

/** Undefined is a missing attribute. */
export type Value = Json | undefined

/** Values that no condition tells apart, so that one can stand for all. */
export interface ValueGroup {
  readonly kind:
    | 'listed' // Conditions and lists mention these values, and the group has no others.
    | 'sampled' // Some users of a long segment.
    | 'open' // One of countless values, such as an age above 18.
    | 'unusual' // A missing subject, or a list where conditions expect one value.
  readonly values: Value[]
  has(value: Value): boolean
}

export interface ValueGroups {
  /** The first one stands for the users whom no condition has in mind. */
  readonly groups: readonly ValueGroup[]
  /** False if some values may belong to none of the groups. */
  readonly isExhaustive: boolean
}

const suggestionsMax = 4_096
/** Enough for every list made of 9 different values, or for every pair out of 31. */
const listsMax = 512

/** Sorts an attribute's interesting values by what the real operators say about them. */
export function* groupValues(search: Search, attribute: Attribute, atMs: number): Steps<ValueGroups> {
  const { name, tests, lists } = attribute
  const isUserId = name === 'targetingKey'
  const isSubject = attribute.isSubject || isUserId
  const comparisons = tests.filter((test) => 'attribute' in test)
  const matchers = tests.map((test) => search.snapshots[1].compileCondition(test.original ?? test))
  const cost = toUnits(tests.reduce((sum, test) => sum + countConditionSteps(test), lists.length))
  const groups = new Map<string, ValueGroup>()

  /** Returns one digit for each test and list. */
  function classify(value: Value): string {
    const context = { [name]: value }
    let outcomes = ''
    for (const matches of matchers) outcomes += Number(matches(context, atMs))
    for (const list of lists) outcomes += Number(list.has(value))
    return isSubject && (value ?? '') === '' ? `${outcomes} missing` : outcomes
  }

  function* add(values: Iterable<Value>, kind: ValueGroup['kind']): Steps {
    for (const given of values) {
      const value = isUserId && given !== undefined ? String(given) : given
      const outcomes = classify(value)
      const group = groups.get(outcomes)
      if (!group) {
        const isSampled = kind === 'listed' && lists.some((list) => list.isSampled && list.has(value))
        const has = (other: Value) => classify(other) === outcomes
        groups.set(outcomes, {
          kind: outcomes.endsWith('missing') ? 'unusual' : isSampled ? 'sampled' : kind,
          values: [value],
          has,
        })
      } else if (kind === 'listed' && group.kind !== 'open') group.values.push(value)
      if (search.budget.spend(cost)) yield
    }
  }

  const operands = listValues(comparisons, ...equality.operators, ...membership.operators)
  const mentioned = new Set([...operands, ...(yield* search.segmentLists.pickIds(lists))])
  const others = ['example', '~', '~~'].filter((value) => !mentioned.has(value))
  const suggested = suggestValues(comparisons, atMs).take(suggestionsMax).toArray()
  yield* add(isSubject ? others : [undefined, ...others], 'open')
  yield* add([undefined], 'unusual')
  yield* add(mentioned, 'listed')
  yield* add(suggested, 'open')
  for (const test of tests) if ('if' in test) yield* add(suggestItemLists(test, atMs), 'open')
  const listFirstValues = () => Array.from(groups.values(), ({ values }) => values[0])
  if (tests.length > 0) yield* add([...listFirstValues(), ...operands, ...suggested].values().flatMap(respell), 'open')

  const expectsList = tests.some(readsLists)
  const items = isUserId ? [] : listFirstValues().slice(1)
  const subsets = listSubsets(items.filter((item) => item !== undefined)).take(listsMax)
  if (items.length > 0)
    yield* add(
      subsets.map((subset) => (subset as unknown[]).flat() as Json),
      expectsList ? 'open' : 'unusual',
    )

  const isCutShort = suggested.length === suggestionsMax || (expectsList && 2 ** items.length > listsMax)
  const isExhaustive = hasAllOutcomes(attribute, groups) || (!isCutShort && isOneFamily(attribute))
  return { groups: [...groups.values()], isExhaustive }
}

function readsLists(test: AttributeTest): boolean {
  return 'if' in test || findFamily(test)?.readsLists === true
}

/** Returns the same value in other types and cases, which some operators accept and others do not. */
function respell(value: Value): readonly Value[] {
  if (typeof value === 'number' || typeof value === 'boolean') return [String(value)]
  if (typeof value !== 'string') return []
  const lower = value.toLowerCase()
  const capitalized = lower.replace(/\p{L}/u, (letter) => letter.toUpperCase())
  return [lower, value.toUpperCase(), capitalized, toNumber(value) ?? toBoolean(value) ?? value]
}

/** True if the operators are so alike that their boundaries reveal every group. */
function isOneFamily({ name, lists, ...attribute }: Attribute): boolean {
  // A user ID is always text.
  const tests = attribute.tests.filter((test) => !(name === 'targetingKey' && 'op' in test && test.op === 'typeIs'))
  if (!tests.every((test) => 'attribute' in test)) return false
  const families = new Set(tests.map(findFamily))
  const hasEquality = families.delete(equality) || lists.length > 0
  if (families.size === 0) return true
  const [family] = families
  if (families.size > 1 || !family?.isExhaustive || lists.some(({ isSampled }) => isSampled)) return false
  // A relative time moves past a fixed one, which creates new groups.
  const moves = new Set(tests.flatMap(({ op, values = [] }) => values.map((value) => isRelative(op, [value]))))
  return moves.size < 2 && (family === membership || !(family.readsLists && hasEquality))
}

/** True if every conceivable combination of outcomes has a group. Mentioned values have all been tried anyway. */
function hasAllOutcomes({ tests, lists }: Attribute, groups: ReadonlyMap<string, ValueGroup>): boolean {
  const usual = [...groups].filter(([, { kind }]) => kind !== 'unusual')
  if (usual.length === 2 ** (tests.length + lists.length)) return true
  if (tests.some(readsLists) || lists.some(({ isSampled }) => isSampled)) return false
  const positions = tests.flatMap((test, index) => ('op' in test && findFamily(test) === equality ? [] : index))
  const open = usual.filter(([, { kind }]) => kind === 'open')
  return (
    new Set(open.map(([outcomes]) => positions.map((index) => outcomes[index]).join())).size === 2 ** positions.length
  )
}
