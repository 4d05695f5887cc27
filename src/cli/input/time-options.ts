import { InvalidArgumentError } from 'commander'
import { z } from 'zod'
import { clusterNow } from '../../base/cluster-clock.ts'
import { withOffsetColon } from '../../base/offset-colon.ts'
import { parseDuration, parseRelativeTime } from '../../evaluation/model/relative-time.ts'
import type { ApiClient } from '../connection/api-client.ts'

/** An option such as `+2h`. Commands never see one, because `resolveTimes` turns it into a timestamp. */
class RelativeTime {
  readonly offsetMs: number

  constructor(offsetMs: number) {
    this.offsetMs = offsetMs
  }
}

/** Parses a relative time, such as `+2h` or `-1d`. Leaves other values for the node to validate. */
export function parseTime(text: string): string | RelativeTime {
  const offsetMs = parseRelativeTime(text)
  return offsetMs === undefined ? withOffsetColon(text) : new RelativeTime(offsetMs)
}

/** Also accepts `1h` for an hour ago. */
export function parseEarlier(text: string): string | RelativeTime {
  return parseTime(parseDuration(text) === undefined ? text : `-${text}`)
}

/** Parses a future change's time. Throws InvalidArgumentError if it has no time zone, because the node's may differ. */
export function parseLater(text: string): string | RelativeTime {
  const time = parseTime(text)
  if (typeof time === 'string' && !z.iso.datetime({ offset: true }).safeParse(time).success)
    throw new InvalidArgumentError(
      'Expected a timestamp with a time zone, such as 2027-01-31T10:00:00Z, or an offset such as +2h.',
    )
  if (typeof time === 'string' ? Date.parse(time) > Date.now() : time.offsetMs > 0) return time
  throw new InvalidArgumentError('It is in the past. Omit the option to change the flag immediately.')
}

/** Replaces the relative times in a command's options with RFC 3339 timestamps, using the cluster's clock. */
export async function resolveTimes(options: object, api: ApiClient): Promise<object> {
  const relative = Object.entries(options).filter(([, value]) => value instanceof RelativeTime)
  if (relative.length === 0) return options
  await api.readClock()
  const nowMs = Math.round(clusterNow() / 1_000) * 1_000
  const resolved = relative.map(([name, { offsetMs }]) => [name, new Date(nowMs + offsetMs).toISOString()])
  return { ...options, ...Object.fromEntries(resolved) }
}
