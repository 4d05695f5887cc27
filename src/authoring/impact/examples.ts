import { impactExamplesMax } from '../../base/limits.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import type { CompiledFlag } from '../../evaluation/compile/compiled-flag.ts'
import type { Evaluation, EvaluationContext } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { listSubsets } from './boundary-values.ts'
import { type Budget, toUnits } from './budget.ts'
import type { Sides } from './snapshot.ts'
import type { DividedGroup } from './splits.ts'

/** An attribute, and the groups that its values fall into. */
export interface Dimension {
  readonly name: string
  readonly isSubject: boolean
  readonly groups: readonly DividedGroup[]
}

/** Stands for all users who are in the same group of every attribute. */
export interface Example {
  readonly context: EvaluationContext
  readonly atMs: number
  /** The attribute that has an unusual value, if any. */
  readonly unusual: string | undefined
  /** More than one if a percentage divides these users. */
  readonly outcomes: readonly Outcome[]
  /** The outcomes of a wider audience whose percentage also decides for these users. Its description covers them. */
  readonly widerOutcomes?: readonly Outcome[] | undefined
}

/** What a share of an example's users gets before and after the change. */
export interface Outcome {
  readonly before: Evaluation
  readonly after: Evaluation
  readonly isChange: boolean
  readonly share: number
  readonly context: EvaluationContext
}

interface Choice {
  readonly dimension: Dimension
  readonly group: DividedGroup
  readonly id: string
}

const notFound: Evaluation = { value: undefined, variation: undefined, reason: 'ERROR', errorCode: 'FLAG_NOT_FOUND' }

/** Evaluates both versions of a flag for every combination of groups, simplest first. */
export function* evaluateExamples(
  flags: Sides<CompiledFlag | undefined>,
  dimensions: readonly Dimension[],
  atMs: number,
  budget: Budget,
): Steps<{ readonly examples: readonly Example[]; readonly isComplete: boolean }> {
  const cost = 5 + dimensions.length + toUnits((flags[0]?.steps ?? 0) + (flags[1]?.steps ?? 0))
  const isSameValue = cacheValueComparison()
  const examples: Example[] = []
  const forAnySubject = new Map<string, ReadonlyMap<string, Outcome>>()
  let evaluated = 0
  for (const choices of listChoices(dimensions)) {
    const byRanges = new Map<string, Outcome>()
    for (const { context, ranges, share } of listContexts(dimensions, choices)) {
      if (++evaluated > impactExamplesMax) return { examples, isComplete: false }
      const before = flags[0]?.evaluate(context, atMs) ?? notFound
      const after = flags[1]?.evaluate(context, atMs) ?? notFound
      const isChange = before.variation !== after.variation || !isSameValue(before, after)
      byRanges.set(ranges, { before, after, isChange, share, context })
      if (budget.spend(cost)) yield
    }
    // A user whom one rule lists is nothing special where another rule's percentage decides.
    const otherChoices = choices.flatMap(({ dimension, id }) => (dimension.isSubject ? [] : id)).join()
    const general = forAnySubject.getOrInsert(otherChoices, byRanges)
    const isOrdinary = byRanges.entries().every(([ranges, outcome]) => isSameRule(outcome, general.get(ranges)))
    examples.push({
      context: byRanges.values().next().value?.context ?? {},
      atMs,
      unusual: choices.find(isUnusual)?.dimension.name,
      outcomes: mergeOutcomes(byRanges.values()),
      widerOutcomes: isOrdinary && general !== byRanges ? mergeOutcomes(general.values()) : undefined,
    })
  }
  return { examples, isComplete: true }
}

/** Each rule returns its own result objects. */
function isSameRule(one: Outcome, other: Outcome | undefined): boolean {
  return one.before === other?.before && one.after === other.after
}

/** Compares the two values of each variation once, because JSON values can be large. */
function cacheValueComparison(): (before: Evaluation, after: Evaluation) => boolean {
  const known = new Map<string | undefined, boolean>()
  return (before, after) => known.getOrInsertComputed(after.variation, () => sameJson(before.value, after.value))
}

function isUnusual({ group }: Choice): boolean {
  return group.kind === 'unusual'
}

/** Yields the ways to differ from the first group of each attribute, with at most one unusual value each. */
function* listChoices(dimensions: readonly Dimension[]): Generator<readonly Choice[]> {
  const options = dimensions.map((dimension, position) =>
    dimension.groups.slice(1).map((group, index) => ({ dimension, group, id: `${position}:${index}` })),
  )
  const usual = options
    .map((choices) => choices.filter((choice) => !isUnusual(choice)))
    .filter(({ length }) => length > 0)
  for (const subset of listSubsets(usual)) yield* combine(subset)
  for (const unusual of options.flat().filter(isUnusual)) {
    const others = usual.filter(([choice]) => choice?.dimension !== unusual.dimension)
    for (const subset of listSubsets(others)) yield* combine([[unusual], ...subset])
  }
}

/** Yields a context for each cell that percentages divide the chosen groups into. */
function* listContexts(dimensions: readonly Dimension[], choices: readonly Choice[]) {
  const groups = dimensions.map((one) => choices.find(({ dimension }) => dimension === one)?.group ?? one.groups[0])
  for (const cells of combine(groups.map((group) => group?.cells ?? []))) {
    const entries = dimensions.map(({ name }, index) => [name, cells[index]?.value] as const)
    yield {
      context: Object.fromEntries(entries.filter(([, value]) => value !== undefined)),
      ranges: cells.map(({ ranges }) => ranges).join(' '),
      share: cells.reduce((product, { share }) => product * share, 1),
    }
  }
}

/** Yields every way to take one item from each list. */
function* combine<Item>(lists: readonly (readonly Item[])[]): Generator<readonly Item[]> {
  const count = lists.reduce((product, { length }) => product * length, 1)
  for (let number = 0; number < count; number++) {
    let rest = number
    yield lists.map((items) => {
      const item = items[rest % items.length] as Item
      rest = Math.floor(rest / items.length)
      return item
    })
  }
}

/** Adds up the outcomes with the same pair of variations, and puts them in a fixed order. */
function mergeOutcomes(outcomes: Iterable<Outcome>): readonly Outcome[] {
  const pairs = Map.groupBy(outcomes, ({ before, after }) => `${before.variation ?? ''}\n${after.variation ?? ''}`)
  return [...pairs]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, same]) => {
      const share = same.reduce((sum, outcome) => sum + outcome.share, 0)
      return { ...(same[0] as Outcome), share: Math.round(share * 1e8) / 1e8 }
    })
}
