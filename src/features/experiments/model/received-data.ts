import type { Flag } from '../../../evaluation/model/model.ts'
import type { ArrivedEvents } from './arrived-events.ts'
import { type Comparison, listActiveGuards } from './comparison.ts'
import type { ComparisonSample } from './comparison-sample.ts'
import type { LeftOutCause } from './left-out-subjects.ts'
import type { Stratum } from './stratum.ts'
import { countLeadingZeros, type SubjectKey } from './subject-hash.ts'

/** The data that a comparison has received so far. */
export interface ReceivedData {
  readonly kind: Comparison['kind']
  /** Undefined beyond the limit of the mesh, which then does not count. */
  readonly subjects: number | undefined
  /** A variation that no subject got, although others are compared with it. */
  readonly unserved: string | undefined
  readonly events: readonly ReceivedEvent[]
  /** Returns the minimum number of subjects that it has recently left out. */
  leftOut(cause: LeftOutCause): number
}

interface ReceivedEvent {
  readonly name: string
  /** True if a subject had the event. */
  readonly hasSubjects: boolean
  /** True if the experiment adds up the amounts of the event, and it has none. */
  readonly lacksAmounts: boolean
  /** True if the event arrives, for any user. */
  readonly arrives: boolean
  /** An event with a similar name that arrives. */
  readonly similar: string | undefined
  /** The time since which the event is missing, in seconds since 1970. */
  readonly missingSince: number | undefined
}

/** New subjects come without an event for this time before it can count as missing. */
const quietSecondsMin = 600
/** Expected subjects with the event. Their absence is then an accident in 1 of 1,000 cases (Poisson). */
const expectedMin = 7

export function summarizeReceived(
  { flag, environment }: { readonly flag: Flag; readonly environment: string },
  comparison: Comparison,
  sample: ComparisonSample | undefined,
  arrived: Pick<ArrivedEvents, 'has' | 'similarTo'>,
): Omit<ReceivedData, 'leftOut'> {
  const { kind } = comparison
  if (!sample) return { kind, subjects: undefined, unserved: undefined, events: [] }
  const events = comparison.events.map(({ name, kind }, place) => ({
    name,
    hasSubjects: sample.hasEvent(place),
    lacksAmounts: kind === 'value' && !sample.hasAmount(place),
    arrives: arrived.has(flag.namespace, environment, name),
    similar: arrived.similarTo(flag.namespace, environment, name),
    missingSince: missingSince(sample, place),
  }))
  const served = new Set(sample.strata.flatMap(listServedVariations).map((index) => comparison.variations[index]))
  const unserved = listControls(flag, environment, kind).find((name) => !served.has(name))
  return { kind, subjects: sample.subjects, unserved, events }
}

/** Returns the variations with a share of the users. */
function listServedVariations({ ranges }: Stratum): readonly number[] {
  const isServed = (index: number, end: 'end' | 'endAfter') =>
    (ranges[index]?.[end] ?? 0) > (ranges[index - 1]?.[end] ?? 0)
  return ranges.flatMap(({ variation }, index) =>
    isServed(index, 'end') || isServed(index, 'endAfter') ? variation : [],
  )
}

/** Returns the variations with which the others are compared. */
function listControls(flag: Flag, environment: string, kind: Comparison['kind']): readonly string[] {
  if (kind === 'guards') return listActiveGuards(flag, environment).map(({ against }) => against)
  return kind === 'experiment' && flag.experiment ? [flag.experiment.control] : []
}

/**
 * Returns the time of the last event if it is improbable that none of the later users had it, judged by the earlier
 * ones. Leaves out users who can still have it, because it often follows hours after the evaluation.
 */
function missingSince(sample: ComparisonSample, place: number): number | undefined {
  if (sample.quietSeconds(place) < quietSecondsMin) return undefined
  const level = sample.converted[place]?.level ?? 0
  const subjects = new Map<SubjectKey, number>()
  for (const { key, at } of sample.served.flatMap((set) => set.all()))
    if (countLeadingZeros(key) >= level) subjects.set(key, Math.min(at, subjects.get(key) ?? at))
  let last = 0
  let delay = 0
  let affected = 0
  for (const [key, at] of subjects) {
    const eventAt = sample.firstEventAt(key, place)
    if (eventAt === undefined) continue
    affected++
    last = Math.max(last, eventAt)
    delay = Math.max(delay, eventAt - at)
  }
  const times = [...subjects.values()]
  const newest = times.reduce((later, at) => Math.max(later, at), 0)
  const before = times.filter((at) => at <= last).length
  const since = times.filter((at) => at > last && at <= newest - delay).length
  return (since * affected) / before >= expectedMin ? last : undefined
}
