import type { Now } from '../../base/clock.ts'
import type { YieldEvery } from '../../base/pauses/steps.ts'
import { stampToWallMs } from '../../base/register.ts'
import { ScheduleQueue } from '../../evaluation/compile/time/schedule-queue.ts'
import {
  isRecurring,
  listScheduledInstants,
  type ScheduledInstant,
} from '../../evaluation/compile/time/scheduled-instants.ts'
import type { Flag, Segment } from '../../evaluation/model/model.ts'
import type { AppliedChange, Ruleset } from '../../evaluation/ruleset/ruleset.ts'

/** A flag or segment with a scheduled change, and the time. */
export interface DueChange extends ScheduledInstant {
  readonly kind: 'flag' | 'segment'
  readonly resource: Flag | Segment
}

/** Timers for the scheduled changes of flags and segments. All nodes compute the same times. */
export interface Schedule {
  /** Reports changes whose time has passed. Call it before a change of the ruleset, which can remove schedules. */
  elapse(): void
  /** Takes changed flags and segments. */
  take(change: AppliedChange): void
  /** Takes all flags and segments at startup. */
  load(): void
}

export interface ScheduleDeps {
  readonly ruleset: Ruleset
  readonly now: () => Now
  readonly delay: (ms: number) => Promise<void>
  readonly yieldEvery: YieldEvery
  /** Called in chronological order. */
  readonly onElapsed: (elapsed: readonly DueChange[]) => void
  /**
   * Reports scheduled changes that were already due when their write arrived, whether because of replication lag or
   * downtime. May repeat earlier ones.
   */
  readonly onMissed: (missed: readonly DueChange[]) => void
}

/** Recurring windows go back forever, so stop a little beyond the oldest change that webhooks would deliver. */
const windowsMissedMs = 2 * 86_400_000
const minuteMs = 60_000

type Name = readonly [kind: DueChange['kind'], namespace: string, key: string]

export function createSchedule({ ruleset, now, delay, yieldEvery, onElapsed, onMissed }: ScheduleDeps): Schedule {
  const queue = new ScheduleQueue()
  let wakesAtMs = Number.POSITIVE_INFINITY
  let timer = 0

  function find([kind, namespace, key]: Name): Flag | Segment | undefined {
    return kind === 'flag' ? ruleset.flag(namespace, key) : ruleset.segment(namespace, key)
  }

  /** Adds the changes to `missed` whose time has passed since their write. */
  function* note(names: Iterable<Name>, missed: DueChange[]): Iterable<undefined> {
    const windowsFromMs = now().wallMs - windowsMissedMs
    for (const name of names) {
      const kind = name[0]
      const resource = find(name)
      const nowMs = now().wallMs
      const fixed = queue.set(name.join('|'), resource, nowMs)
      if (resource) {
        const passed = hasMissedWindows(resource, nowMs) ? listScheduledInstants(resource, windowsFromMs) : fixed
        for (const instant of passed) {
          const change = { kind, resource, ...instant }
          if (instant.atMs <= nowMs && instant.atMs > writtenMs(ruleset, change)) missed.push(change)
        }
      }
      yield
    }
  }

  async function take(names: Iterable<Name>): Promise<void> {
    const missed: DueChange[] = []
    await yieldEvery(note(names, missed))
    if (missed.length > 0) onMissed(missed.sort((a, b) => a.atMs - b.atMs))
    arm()
  }

  /** Starts a timer for the next scheduled change. */
  function arm(): void {
    const waitMs = queue.waitMs(now().wallMs)
    if (waitMs === undefined || now().monotonicMs + waitMs >= wakesAtMs) return
    wakesAtMs = now().monotonicMs + waitMs
    const own = ++timer
    void delay(waitMs).then(() => own === timer && wake())
  }

  function wake(): void {
    wakesAtMs = Number.POSITIVE_INFINITY
    elapse()
    arm()
  }

  function elapse(): void {
    const elapsed = queue.take(now().wallMs).flatMap(({ name, ...instant }) => {
      const [kind, namespace, key] = name.split('|') as unknown as Name
      const resource = find([kind, namespace, key])
      return resource ? [{ kind, resource, ...instant }] : []
    })
    if (elapsed.length > 0) onElapsed(elapsed)
  }

  return {
    elapse,
    take: (change) => void take(listChangedNames(change)),
    load: () => void take(allNames(ruleset)),
  }
}

/**
 * Finding past windows takes milliseconds. They start and end on the minute, so most writes are too recent to need it.
 */
function hasMissedWindows(resource: Flag | Segment, nowMs: number): boolean {
  return Math.floor(Date.parse(resource.updatedAt) / minuteMs) < Math.floor(nowMs / minuteMs) && isRecurring(resource)
}

/** Returns when a scheduled change was written. Later writes to other parts of the flag do not count. */
function writtenMs(ruleset: Ruleset, { kind, resource, registers }: DueChange): number {
  const { namespace, key, updatedAt } = resource
  const stamps = registers.flatMap((register) => {
    const [part, environment = ''] = register.split('|')
    const writes = kind === 'flag' ? ruleset.lastWrites(namespace, key, environment) : undefined
    return writes ? stampToWallMs(part === 'switch' ? writes.switch : writes.targeting) : []
  })
  return stamps.length > 0 ? Math.min(...stamps) : Date.parse(updatedAt)
}

function* listChangedNames({ namespaces }: AppliedChange): Iterable<Name> {
  for (const [namespace, { flags, segments }] of namespaces) {
    for (const key of flags.keys()) yield ['flag', namespace, key]
    for (const key of segments.keys()) yield ['segment', namespace, key]
  }
}

function* allNames(ruleset: Ruleset): Iterable<Name> {
  for (const namespace of ruleset.namespaces()) {
    for (const { key } of ruleset.flags(namespace)) yield ['flag', namespace, key]
    for (const { key } of ruleset.segments(namespace)) yield ['segment', namespace, key]
  }
}
