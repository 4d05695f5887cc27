import type { FlagDefinition, SegmentDefinition } from '../../model/model.ts'
import { isRecurring, listScheduledInstants, type ScheduledInstant } from './scheduled-instants.ts'

/** A flag or segment whose scheduled change is due, and the time of that change. */
export interface DueChange extends ScheduledInstant {
  readonly name: string
}

/** Maximum duration of a timer. The clock can be set, and timers stand still while a machine is suspended. */
const timerMsMax = 60_000

/** The scheduled changes of flags and segments. Contains only resources with a schedule. */
export class ScheduleQueue {
  readonly #coming = new Map<string, readonly ScheduledInstant[]>()
  /** Resources with recurring windows, whose next changes are computed after each change. */
  readonly #recurring = new Map<string, FlagDefinition | SegmentDefinition>()
  #nextMs = Number.POSITIVE_INFINITY

  /**
   * Replaces the schedule of a resource, or removes it for `undefined`. Skips and returns instants up to `nowMs`, which
   * include no changes of recurring windows.
   */
  set(
    name: string,
    definition: FlagDefinition | SegmentDefinition | undefined,
    nowMs: number,
  ): readonly ScheduledInstant[] {
    const instants = definition ? readSchedule(definition, nowMs) : []
    const coming = instants.filter(({ atMs }) => atMs > nowMs)
    if (definition && coming.length > 0 && isRecurring(definition)) this.#recurring.set(name, definition)
    else this.#recurring.delete(name)
    if (coming.length === 0) this.#coming.delete(name)
    else this.#coming.set(name, coming)
    this.#nextMs = Math.min(this.#nextMs, coming[0]?.atMs ?? Number.POSITIVE_INFINITY)
    return instants.slice(0, instants.length - coming.length)
  }

  /**
   * Returns the milliseconds until the next call of `take`, or undefined without a scheduled change. Splits long waits.
   */
  waitMs(nowMs: number): number | undefined {
    if (this.#coming.size === 0) return undefined
    return Math.min(Math.max(0, this.#nextMs - nowMs), timerMsMax)
  }

  /** Removes and returns the changes up to `nowMs` in chronological order. */
  take(nowMs: number): readonly DueChange[] {
    if (nowMs < this.#nextMs) return []
    this.#nextMs = Number.POSITIVE_INFINITY
    const elapsed: DueChange[] = []
    for (const [name, instants] of this.#coming) {
      const coming = instants.filter(({ atMs }) => atMs > nowMs)
      for (const one of instants) if (one.atMs <= nowMs) elapsed.push({ name, ...one })
      if (coming.length === 0) this.#coming.delete(name)
      else this.#coming.set(name, coming)
      this.#nextMs = Math.min(this.#nextMs, coming[0]?.atMs ?? Number.POSITIVE_INFINITY)
    }
    for (const { name } of elapsed) {
      const recurring = this.#recurring.get(name)
      if (recurring) this.set(name, recurring, nowMs)
    }
    return elapsed.sort((a, b) => a.atMs - b.atMs)
  }
}

/** A client can hold invalid definitions. They count as having no schedule, and fail when evaluated. */
function readSchedule(definition: FlagDefinition | SegmentDefinition, nowMs: number): readonly ScheduledInstant[] {
  try {
    return listScheduledInstants(definition, nowMs)
  } catch {
    return []
  }
}
