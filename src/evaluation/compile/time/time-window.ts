import { BoundedCache } from '../../../base/cache/bounded-cache.ts'
import type { TimeWindow } from '../../model/model.ts'
import { weekdays } from '../../model/names.ts'
import { CompileError } from '../compilation.ts'

const minuteMs = 60_000
const dayMinutes = 1_440
const dayMs = dayMinutes * minuteMs
/** 1 January 1970 was a Thursday. */
const firstWeekday = 4

/** Returns the minutes since 1970 that the clocks of a time zone show. */
type LocalClock = (atMs: number) => number

const clocks = new Map<string, LocalClock>()

/** Throws CompileError for an unknown time zone. */
function localClock(timeZone: string, within: string): LocalClock {
  const known = clocks.get(timeZone)
  if (known) return known
  const digits = 'numeric'
  const fields = { year: digits, month: digits, day: digits, hour: digits, minute: digits } as const
  let format: Intl.DateTimeFormat
  try {
    format = new Intl.DateTimeFormat('en-US', { timeZone, hourCycle: 'h23', ...fields })
  } catch {
    throw new CompileError(`"${timeZone}" is not a time zone such as Europe/Berlin`, `${within}.timeZone`)
  }
  const clock: LocalClock = (atMs) => {
    const shown = new Map(format.formatToParts(atMs).map(({ type, value }) => [type, Number(value)]))
    const [year, month, day, hour, minute] = Object.keys(fields).map((name) => shown.get(name as 'year') ?? 0)
    return Date.UTC(year as number, (month as number) - 1, day, hour, minute) / minuteMs
  }
  clocks.set(timeZone, clock)
  return clock
}

function parseMinutes(time: string): number {
  const [hours, minutes] = time.split(':').map(Number)
  return (hours as number) * 60 + (minutes as number)
}

/**
 * Compiles a test for whether a time is in the window. It follows local time in the window's zone, including daylight
 * saving changes. Throws CompileError, with `within` as the window's path.
 */
export function compileWindow(
  { days = weekdays, from = '00:00', to = '24:00', timeZone = 'UTC' }: TimeWindow,
  within = '',
): (nowMs: number) => boolean {
  const first = parseMinutes(from)
  const last = parseMinutes(to)
  const clock = localClock(timeZone, within)
  const isOn = (day: number) =>
    days.includes(weekdays[(((day + firstWeekday) % 7) + 7) % 7] as (typeof weekdays)[number])
  const holdsAt = (local: number) => {
    const day = Math.floor(local / dayMinutes)
    const minute = local - day * dayMinutes
    if (first < last) return minute >= first && minute < last && isOn(day)
    return (minute >= first && isOn(day)) || (minute < last && isOn(day - 1))
  }
  // Formatting a time takes longer than an evaluation, and clocks show whole minutes.
  let known = Number.NaN
  let holds = false
  return (nowMs) => {
    const minute = Math.floor(nowMs / minuteMs)
    if (minute !== known) {
      holds = holdsAt(clock(minute * minuteMs))
      known = minute
    }
    return holds
  }
}

/** Returns the minute since 1970 at which a clock is set forward or back within the next day, if it is. */
function clockChange(clock: LocalClock, fromMinute: number): number | undefined {
  const offsetAt = (minute: number) => clock(minute * minuteMs) - minute
  const offset = offsetAt(fromMinute)
  let before = fromMinute
  let after = fromMinute + dayMinutes
  if (offsetAt(after) === offset) return undefined
  while (after - before > 1) {
    const middle = Math.floor((before + after) / 2)
    if (offsetAt(middle) === offset) before = middle
    else after = middle
  }
  return after
}

/** The last results of `listWindowChanges` by window, because many flags have the same office hours. */
const knownChanges = new BoundedCache<string, { readonly fromMs: number; readonly changes: readonly number[] }>(1_000)

/**
 * Returns the times at which the window opens or closes in the coming week, in order. If there are none, it looks two
 * weeks ahead, because a daylight saving change can skip a weekly window. Throws CompileError.
 */
export function listWindowChanges(window: TimeWindow, nowMs: number): readonly number[] {
  const name = JSON.stringify(window)
  const known = knownChanges.get(name)
  if (known && known.fromMs <= nowMs && nowMs < (known.changes[0] ?? 0)) return known.changes
  const ofWeek = changesWithin(8, window, nowMs)
  const changes = ofWeek.length > 0 ? ofWeek : changesWithin(15, window, nowMs)
  knownChanges.set(name, { fromMs: nowMs, changes })
  return changes
}

function changesWithin(days: number, window: TimeWindow, nowMs: number): readonly number[] {
  const { from = '00:00', to = '24:00', timeZone = 'UTC' } = window
  const holds = compileWindow(window)
  const clock = localClock(timeZone, '')
  const today = Math.floor(clock(nowMs) / dayMinutes)
  const found = new Set<number>()
  // A window can begin or end within an hour that the clocks skip or repeat.
  for (let day = 0; day <= days; day++) {
    const changed = clockChange(clock, Math.floor(nowMs / minuteMs) + day * dayMinutes)
    if (changed !== undefined) found.add(changed * minuteMs)
  }
  for (let day = today; day <= today + days; day++) {
    for (const time of [from, to]) {
      const local = day * dayMinutes + parseMinutes(time)
      // Both offsets of a day on which the clocks change.
      for (const nearMs of [local * minuteMs - dayMs, local * minuteMs + dayMs])
        found.add((local - (clock(nearMs) - nearMs / minuteMs)) * minuteMs)
    }
  }
  return [...found].filter((atMs) => atMs > nowMs && holds(atMs) !== holds(atMs - 1)).sort((a, b) => a - b)
}
