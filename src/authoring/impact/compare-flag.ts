import { impactPeriodsMax } from '../../base/limits.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import { abbreviateList } from '../../base/text/list-text.ts'
import type { CompiledFlag } from '../../evaluation/compile/compiled-flag.ts'
import { formatInstant } from '../../evaluation/compile/time/instant.ts'
import type { Condition } from '../../evaluation/model/model.ts'
import { withoutUndefined } from '../../evaluation/model/values/well-formed.ts'
import { formatName } from '../description/format-value.ts'
import { shorten } from '../description/words.ts'
import { listAttributeTests, readAttributeName } from './attribute-tests.ts'
import { listAudienceChanges } from './audience-changes.ts'
import { describeAudience, phraseCondition } from './audience-text.ts'
import { findAudiences } from './audiences.ts'
import { type Dimension, type Example, evaluateExamples } from './examples.ts'
import type { FlagInputs } from './flag-inputs.ts'
import { pairSegments } from './flag-inputs.ts'
import { type IdList, listTargets } from './id-lists.ts'
import type { AudienceChange, ImpactPlace, Note } from './impact.ts'
import { listPeriods, type Period, pickTimes } from './periods.ts'
import type { Sides } from './snapshot.ts'
import { createSample, type DividedGroup, divideGroup, listSplits, type Split } from './splits.ts'
import { createListTrait, listConditionTraits, listGroupTraits } from './traits.ts'
import { groupValues, type Search } from './value-groups.ts'

export interface FlagImpact {
  readonly changes: readonly AudienceChange[]
  readonly notes: readonly Note[]
}

/** Compares the two versions of a flag in one environment, now and after each scheduled step. Throws OutOfBudget. */
export function* compareFlag(
  search: Search,
  { key, environment }: ImpactPlace,
  inputs: Sides<FlagInputs>,
  nowMs: number,
): Steps<FlagImpact> {
  const lists = inputs.flatMap(({ flags }) => flags.flatMap(listTargets))
  for (const keys of pairSegments(inputs)) lists.push(...(yield* search.segmentLists.read(keys)))
  const [before, after] = search.snapshots.map((snapshot) => snapshot.compileFlag(key, environment))
  return yield* new FlagComparison(search, [before, after], inputs, lists).run(nowMs)
}

class FlagComparison {
  readonly #search: Search
  readonly #flags: Sides<CompiledFlag | undefined>
  readonly #inputs: Sides<FlagInputs>
  readonly #lists: readonly IdList[]
  readonly #conditions: readonly Condition[]
  /** A sentence for everything that the search could not cover. */
  readonly #gaps = new Set<string>()
  #isApproximate = false

  constructor(
    search: Search,
    flags: Sides<CompiledFlag | undefined>,
    inputs: Sides<FlagInputs>,
    lists: readonly IdList[],
  ) {
    this.#search = search
    this.#flags = flags
    this.#inputs = inputs
    this.#lists = lists
    this.#conditions = distinct(inputs.flatMap(({ conditions }) => conditions.map(({ condition }) => condition)))
  }

  *run(nowMs: number): Steps<FlagImpact> {
    const periods = listPeriods(this.#inputs, nowMs)
    if (periods.length > impactPeriodsMax)
      this.#gaps.add(`Only the first ${impactPeriodsMax} scheduled steps were checked.`)
    if (this.#inputs.some((inputs) => isRamping(inputs, nowMs)))
      this.#gaps.add('A percentage changes gradually between its scheduled steps. Only the steps were checked.')
    this.#noteUnchecked(distinct(this.#inputs.flatMap(({ opaque }) => opaque)))

    const changes: AudienceChange[] = []
    let ongoing = new Map<string, number>()
    for (const period of periods.slice(0, impactPeriodsMax)) {
      const at = period.startMs > nowMs ? formatInstant(period.startMs) : undefined
      const until = Number.isFinite(period.endMs) ? formatInstant(period.endMs) : undefined
      const canceled = (at !== undefined && !this.#inputs[1].stepsMs.includes(period.startMs)) || undefined
      const current = new Map<string, number>()
      for (const change of yield* this.#comparePeriod(period)) {
        // A difference that outlasts a step stays one entry.
        const id = JSON.stringify({ ...change, example: undefined, exampleAt: undefined })
        const index = ongoing.get(id) ?? changes.length
        changes[index] = withoutUndefined({ ...(changes[index] ?? { ...change, at, canceled }), until })
        current.set(id, index)
      }
      ongoing = current
    }
    return { changes, notes: Array.from(this.#gaps, (message) => ({ code: 'UNCHECKED', message })) }
  }

  *#comparePeriod(period: Period): Steps<readonly AudienceChange[]> {
    const { snapshots, budget } = this.#search
    let examples: readonly Example[] = []
    let dimensions: readonly Dimension[] = []
    for (const atMs of yield* pickTimes(this.#inputs, period, budget)) {
      dimensions = yield* this.#findDimensions(atMs)
      const found = yield* evaluateExamples(this.#flags, dimensions, atMs, budget)
      examples = examples.concat(found.examples)
      if (found.isComplete) continue
      const names = abbreviateList(
        dimensions.map(({ name }) => formatName(name)),
        5,
      )
      this.#gaps.add(
        `Users who match several rules may be affected in other ways: there are too many combinations of ${names}.`,
      )
    }
    if (!examples.some(({ outcomes }) => outcomes.some(({ isChange }) => isChange))) return []

    const traits = [
      ...listConditionTraits(snapshots, this.#inputs),
      ...this.#lists.map(createListTrait),
      ...dimensions.flatMap(listGroupTraits),
    ]
    const usualFirst = examples.toSorted((a, b) => Number(a.unusual !== undefined) - Number(b.unusual !== undefined))
    return (yield* findAudiences(usualFirst, traits, budget)).flatMap((audience) => {
      const { atMs } = audience.example
      const exampleAt = atMs === period.startMs ? undefined : formatInstant(atMs)
      return listAudienceChanges(audience).map((change) => ({
        ...change,
        exampleAt,
        approximate: (this.#isApproximate && change.share < 1) || undefined,
      }))
    })
  }

  *#findDimensions(atMs: number): Steps<readonly Dimension[]> {
    const tests = Map.groupBy(distinct(this.#conditions.flatMap(listAttributeTests)), readAttributeName)
    const lists = Map.groupBy(this.#lists, ({ attribute }) => attribute)
    const splits = Map.groupBy(this.#listSplits(atMs), ({ attribute }) => attribute)
    const dimensions: Dimension[] = []
    for (const name of new Set([...lists.keys(), ...tests.keys(), ...splits.keys()])) {
      const isSubject = splits.has(name)
      const attribute = { name, isSubject, tests: tests.get(name) ?? [], lists: lists.get(name) ?? [] }
      const found = yield* groupValues(this.#search, attribute, atMs)
      if (!found.isExhaustive) this.#noteUnchecked(attribute.tests)
      const groups: DividedGroup[] = []
      for (const group of found.groups)
        groups.push(...(yield* divideGroup(group, splits.get(name) ?? [], this.#search.budget)))
      if (groups.some(({ isPartial }) => isPartial)) this.#noteSampling()
      dimensions.push({ name, isSubject, groups })
    }
    return dimensions
  }

  #listSplits(atMs: number): readonly Split[] {
    const splits = distinct(this.#inputs.flatMap((inputs) => listSplits(inputs, atMs)))
    const known = splits.filter(({ attribute }) => attribute !== 'random')
    const hasFractional = this.#conditions.some(
      (one) => 'jsonLogic' in one && JSON.stringify(one).includes('"fractional"'),
    )
    if (known.length === splits.length && !hasFractional) return splits
    this.#noteSampling()
    return [...known, ...createSample()]
  }

  #noteSampling(): void {
    this.#isApproximate = true
    this.#gaps.add('Percentages are estimated from a sample, which can miss a small share of users.')
  }

  #noteUnchecked(conditions: readonly Condition[]): void {
    if (conditions.length === 0) return
    const audience = shorten(describeAudience([phraseCondition({ any: conditions })]), 300)
    this.#gaps.add(`Could not fully check ${audience}. They may be affected.`)
  }
}

function isRamping({ rollouts }: FlagInputs, nowMs: number): boolean {
  return rollouts.some(
    ({ rollout }) => rollout.curve === 'linear' && rollout.schedule?.some(({ at }) => Date.parse(at) > nowMs),
  )
}

function distinct<Item>(items: readonly Item[]): readonly Item[] {
  return [...new Map(items.map((item) => [JSON.stringify(item), item])).values()]
}
