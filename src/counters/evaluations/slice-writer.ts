import type { Now } from '../../base/clock.ts'
import type { RegisterChange } from '../../base/register.ts'
import type { RunId } from '../counter-register.ts'
import { encodeSlice, type Level, levels, sliceKey } from './slice.ts'

/** Interval for publishing the current hour. After a crash, only minutes exist for at most this time. */
const publishHourEveryMs = 10 * 60_000

/** The counts of one level while they grow. */
interface Open {
  readonly level: Level
  fromMs: number
  /** `counts` is complete until this time. */
  untilMs: number
  publishedUntilMs: number
  counts: Map<number, number>
}

/**
 * Converts counts to slices: minutes at each flush, and hours and days when a shorter slice has ended. A slice contains
 * only complete shorter ones, so readers never count twice.
 */
export class SliceWriter {
  readonly #run: RunId
  readonly #minute: Open
  readonly #hour: Open
  readonly #day: Open

  constructor(run: RunId, wallMs: number) {
    this.#run = run
    const [minute, hour, day] = levels.map((level) => open(level, wallMs)) as [Open, Open, Open]
    this.#minute = minute
    this.#hour = hour
    this.#day = day
  }

  /** True if the clock was set back so far that this run would count into closed slices. A new run must continue. */
  isBehind(wallMs: number): boolean {
    return wallMs < this.#minute.fromMs - this.#minute.level.ms
  }

  /** Adds the counts since the last call, and returns the slices that changed. */
  add(now: Now, counts: ReadonlyMap<number, number>, isLast: boolean): RegisterChange[] {
    addAll(this.#minute.counts, counts)
    const changes: RegisterChange[] = []
    const isOver = isLast || now.wallMs >= this.#minute.fromMs + this.#minute.level.ms
    if (counts.size > 0) changes.push(this.#publish(this.#minute, this.#minute.fromMs + this.#minute.level.ms))
    if (!isOver) return changes
    this.#close(this.#minute, this.#hour, this.#minute.fromMs + this.#minute.level.ms)
    const isHourOver = isLast || now.wallMs >= this.#hour.fromMs + this.#hour.level.ms
    if (isHourOver || this.#hour.untilMs - this.#hour.publishedUntilMs >= publishHourEveryMs) {
      if (this.#hour.counts.size > 0) changes.push(this.#publish(this.#hour, this.#hour.untilMs))
    }
    if (isHourOver) {
      this.#close(this.#hour, this.#day, this.#hour.untilMs)
      if (this.#day.counts.size > 0) changes.push(this.#publish(this.#day, this.#day.untilMs))
      if (now.wallMs >= this.#day.fromMs + this.#day.level.ms) reopen(this.#day, now.wallMs)
      reopen(this.#hour, now.wallMs)
    }
    reopen(this.#minute, now.wallMs)
    return changes
  }

  #publish(slice: Open, untilMs: number): RegisterChange {
    slice.publishedUntilMs = untilMs
    const { level, fromMs, counts } = slice
    return { key: sliceKey(level, this.#run, fromMs), value: encodeSlice({ fromMs, untilMs, counts }) }
  }

  #close(shorter: Open, longer: Open, untilMs: number): void {
    addAll(longer.counts, shorter.counts)
    longer.untilMs = untilMs
  }
}

function open(level: Level, wallMs: number): Open {
  const fromMs = Math.floor(wallMs / level.ms) * level.ms
  return { level, fromMs, untilMs: fromMs, publishedUntilMs: fromMs, counts: new Map() }
}

function reopen(slice: Open, wallMs: number): void {
  Object.assign(slice, open(slice.level, wallMs))
}

function addAll(into: Map<number, number>, counts: ReadonlyMap<number, number>): void {
  for (const [cell, count] of counts) into.set(cell, (into.get(cell) ?? 0) + count)
}
