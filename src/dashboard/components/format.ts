import { signal } from '@preact/signals'
import { clusterNow } from '../../base/cluster-clock.ts'
import { toPercent } from '../../evaluation/model/values/percentage.ts'
import { texts } from '../texts.ts'

const clock = { hour: '2-digit', minute: '2-digit' } as const
/** Readers in other countries see other times. */
const zonedClock = { ...clock, timeZoneName: 'short' } as const

/** Returns `24 Dec 2026, 21:40 CET` in local time, the only format for exact times. */
export function formatExactTime(at: string | number, precision: Intl.DateTimeFormatOptions = {}): string {
  return new Date(at).toLocaleString('en-GB', {
    day: 'numeric',
    month: 'short',
    year: 'numeric',
    ...zonedClock,
    ...precision,
  })
}

/** The current time, with the precision that relative times need. */
export const now = signal(Date.now())
const tickMs = 10_000
setInterval(() => {
  now.value = clusterNow()
}, tickMs)

const [second, minute, hour, day] = [1_000, 60_000, 3_600_000, 86_400_000] as const

/** Returns a relative time, such as `2 min ago`. Updates with the clock. */
export function formatAgo(atMs: number): string {
  const ms = Math.max(0, now.value - atMs)
  if (ms < 10 * second) return texts.ago.now
  if (ms < minute) return texts.ago.seconds(Math.round(ms / second))
  if (ms < hour) return texts.ago.minutes(Math.round(ms / minute))
  if (ms < day) return texts.ago.hours(Math.round(ms / hour))
  return ms < 2 * day ? texts.ago.yesterday : texts.ago.days(Math.floor(ms / day))
}

/** Returns a duration, such as `3.1 s` or `19 min`. */
export function formatDuration(ms: number): string {
  if (ms < second) return `${Math.round(ms)} ms`
  if (ms < 10 * second) return `${(ms / second).toFixed(1)} s`
  if (ms < 2 * minute) return `${Math.round(ms / second)} s`
  return ms < 2 * hour ? `${Math.round(ms / minute)} min` : `${Math.round(ms / hour)} h`
}

/** Returns `11 Dec`, with the year if it is another one. */
export function formatDay(at: Date): string {
  const year = at.getFullYear() === new Date(now.value).getFullYear() ? undefined : 'numeric'
  return at.toLocaleDateString('en-GB', { day: 'numeric', month: 'short', year })
}

/** Returns `14:02` in the local time zone. */
export function formatClockTime(at: Date): string {
  return at.toLocaleTimeString('en-GB', clock)
}

/** `1,204` */
export function formatCount(number: number): string {
  return number.toLocaleString('en')
}

/** Formats basis points: `25%`, `0.5%`. */
export function percent(basisPoints: number): string {
  return `${toPercent(basisPoints)}%`
}

/** Returns the first digits of a root hash, enough to tell two apart. */
export function shortenHash(root: string): string {
  return root.slice(0, 4)
}
