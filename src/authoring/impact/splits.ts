import type { Steps } from '../../base/pauses/steps.ts'
import { CompileError } from '../../evaluation/compile/compilation.ts'
import { compileBuckets, createBucketer } from '../../evaluation/compile/conditions/bucketing.ts'
import { coverageSeed } from '../../evaluation/compile/serve/serve.ts'
import { computeCurrentWeights } from '../../evaluation/compile/time/schedule.ts'
import type { Bucketing, Rollout, RolloutAlgorithm } from '../../evaluation/model/model.ts'
import { bucketsCount } from '../../evaluation/model/names.ts'
import type { Budget } from './budget.ts'
import type { FlagInputs } from './flag-inputs.ts'
import type { Value, ValueGroup } from './value-groups.ts'

/** A percentage, which divides an attribute's values into ranges of buckets. */
export interface Split {
  /** `random` if every evaluation draws a new bucket. */
  readonly attribute: string
  /** Splits with the same hash put subjects in the same order. Others are independent. */
  readonly hash: string
  /** How many different buckets the hash produces. */
  readonly parts: number
  readonly ends: readonly number[]
  findBucket(value: Value): number | undefined
}

/** The values of a group that fall into the same range of every split. */
export interface Cell {
  readonly ranges: string
  readonly value: Value
  readonly share: number
}

export interface DividedGroup extends ValueGroup {
  readonly cells: readonly Cell[]
  /** True if no example was found for some cells. */
  readonly isPartial?: boolean
}

const defaultParts: Readonly<Partial<Record<RolloutAlgorithm, number>>> = {
  unleash: 100,
  unleashVariants: 1_000,
  launchdarkly: 100_000,
}

export function listSplits({ rollouts, conditions }: FlagInputs, atMs: number): readonly Split[] {
  return [
    ...rollouts.flatMap(({ rollout, flagKey }) => unlessInvalid(() => splitRollout(rollout, flagKey, atMs))),
    ...conditions.flatMap(({ condition }) =>
      'bucket' in condition ? unlessInvalid(() => createSplits(condition.bucket, '', [condition.bucket.below])) : [],
    ),
  ]
}

/** Yields 200 users with equal shares, for percentages whose ranges are unknown. */
export function createSample(): readonly Split[] {
  return createSplits(
    {},
    '',
    Array.from({ length: 200 }, (_, index) => index * 50),
  )
}

/** Concurrent writes can leave an invalid percentage, which gives all users the same error. */
function unlessInvalid(create: () => readonly Split[]): readonly Split[] {
  try {
    return create()
  } catch (error) {
    if (error instanceof CompileError) return []
    throw error
  }
}

function splitRollout(rollout: Rollout, flagKey: string, atMs: number): readonly Split[] {
  const ends: number[] = []
  for (const { weight } of computeCurrentWeights(rollout, atMs))
    ends.push(Math.round(((ends.at(-1) ?? 0) + weight) * 10) / 10)
  const { coverage } = rollout
  const covered = coverage === undefined ? [] : createSplits(rollout, flagKey, [coverage], coverageSeed)
  return [...createSplits(rollout, flagKey, ends), ...covered]
}

function createSplits(bucketing: Bucketing, flagKey: string, ends: readonly number[], seed?: number): readonly Split[] {
  const { algorithm = 'flags', buckets: parts = defaultParts[algorithm] ?? bucketsCount } = bucketing
  const { salt = algorithm === 'launchdarkly' ? `${flagKey}.${flagKey}` : flagKey } = bucketing
  const buckets = compileBuckets(bucketing, flagKey)
  const bucket = seed === undefined ? buckets.bucket : createBucketer(salt, seed)
  return listSubjects(bucketing).map((attribute) => ({
    attribute,
    // flagd scales its hash, so the number of parts does not affect the order.
    hash: JSON.stringify([algorithm, salt, seed, algorithm === 'flagd' || parts]),
    parts,
    ends: [...ends, bucketsCount],
    findBucket(value) {
      const subject = buckets.subject({ [attribute]: value }, 0)
      return subject === undefined ? undefined : bucket(subject)
    },
  }))
}

function listSubjects({ algorithm, bucketBy }: Bucketing): readonly string[] {
  if (algorithm?.startsWith('unleash') && (bucketBy ?? 'default') === 'default') return ['targetingKey', 'sessionId']
  return [bucketBy ?? 'targetingKey'].flat()
}

/** Up to this many listed users are reported by name, because a percentage of them would mean little. */
const namedMax = 20
/** Enough to find a user in a range of 0.01%, except in one of 20,000 cases. */
const attemptsMax = 100_000
/** Gives up early on a group whose values cannot be varied, such as one version number. */
const missesMax = 300

/** Finds a value for each combination of ranges. Its share follows from their widths, so it has no sampling error. */
export function* divideGroup(
  group: ValueGroup,
  splits: readonly Split[],
  budget: Budget,
): Steps<readonly DividedGroup[]> {
  const { kind, values } = group
  if (splits.length === 0 || kind === 'unusual')
    return [{ ...group, cells: [{ ranges: '', value: values[0], share: 1 }] }]
  if (kind === 'listed' && values.length <= namedMax) {
    return Array.from(
      Map.groupBy(values, (value) => findRanges(splits, value).join()),
      ([ranges, own]) => ({ ...group, values: own, cells: [{ ranges, value: own[0], share: 1 }] }),
    )
  }
  const cells = new Map<string, Cell>()
  let covered = 0
  const isCovered = () => covered > 1 - 1e-9
  for (const value of kind === 'open' ? vary(group).take(attemptsMax) : values) {
    const indexes = findRanges(splits, value)
    const ranges = indexes.join()
    if (!cells.has(ranges)) {
      const share = measureOverlap(splits, indexes)
      cells.set(ranges, { ranges, value, share })
      covered += share
      if (isCovered()) break
    }
    if (budget.spend(splits.length)) yield
  }
  const scaled = Array.from(cells.values(), (cell) => ({ ...cell, share: cell.share / covered }))
  return [{ ...group, cells: scaled, isPartial: kind !== 'listed' && !isCovered() }]
}

/** Returns the index of a value's range in each split, or -1 where it cannot be a subject. */
function findRanges(splits: readonly Split[], value: Value): readonly number[] {
  return splits.map(({ ends, findBucket }) => {
    const bucket = findBucket(value)
    return bucket === undefined ? -1 : ends.findIndex((end) => bucket < end)
  })
}

function measureOverlap(splits: readonly Split[], indexes: readonly number[]): number {
  const overlaps = new Map<string, readonly [start: number, end: number]>()
  for (const [position, { hash, parts, ends }] of splits.entries()) {
    const index = indexes[position] as number
    if (index < 0) continue
    // A range starts with its first whole part. Subtracting a little cancels floating-point errors.
    const toFraction = (bucket = 0) => Math.ceil((bucket * parts) / bucketsCount - 1e-6) / parts
    const [start, end] = overlaps.get(hash) ?? [0, 1]
    overlaps.set(hash, [Math.max(start, toFraction(ends[index - 1])), Math.min(end, toFraction(ends[index]))])
  }
  return overlaps.values().reduce((share, [start, end]) => share * (end - start), 1)
}

/** Yields more values of an open group. */
function* vary({ values: [value], has }: ValueGroup): Generator<Value> {
  yield value
  if (typeof value !== 'string' && typeof value !== 'number') return
  for (let step = 1, misses = 0; misses < missesMax; step++) {
    const similar: readonly Value[] =
      typeof value === 'number'
        ? [value + step, value - step]
        : [`${value}-${step}`, `${step}-${value}`, value + step, value + step + value]
    const found = similar.find(has)
    if (found === undefined) misses++
    else yield found
  }
}
