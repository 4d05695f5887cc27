import type { FastifyReply, FastifyRequest } from 'fastify'
import { FlagsError } from '../../base/errors.ts'
import { clockSkewMsMax } from '../../base/limits.ts'
import { nodeTime } from '../../base/node-time.ts'
import { stampToWallMs } from '../../base/register.ts'
import type { WriteRequest } from '../../catalog/writes/write-options.ts'
import { isStamp } from '../../crdt/stamp.ts'
import { extractStamp, stampDigits } from '../../evaluation/model/version-order.ts'
import { parseVersionHeader } from '../server/etag.ts'
import type { AppDeps } from '../shared-deps.ts'
import type { App } from '../types.ts'

/*
 * A write can be stuck in a proxy or at a hung node for minutes. These headers let its caller keep it from undoing
 * what has happened since. `ClusterClock` and `hedgeRequest` are the caller's side.
 */

/** Adds `Flags-Time` and `Flags-Latest` to the successful responses of a scope's routes that need a role. */
export function reportClock(scope: App, { catalog, node }: Pick<AppDeps, 'catalog' | 'node'>): void {
  scope.addHook('onSend', (request, reply, payload, done) => {
    const role = request.routeOptions.config.access?.role ?? 'open'
    if (role !== 'open' && reply.statusCode < 400 && node.behind() === null) {
      reply.header('flags-time', Math.floor(nodeTime.wallMs()))
      reply.header('flags-latest', catalog.ruleset.latestStamp().padEnd(stampDigits, '0'))
    }
    done(null, payload)
  })
}

/** Reads `Flags-Seen` and `Flags-Started`. Throws MALFORMED. */
export function parseUnseen(request: FastifyRequest): WriteRequest['isUnseen'] {
  const seen = parseVersionHeader(request.headers['flags-seen']?.toString(), 'Flags-Seen')
  const startedMs = parseTime(request, 'Flags-Started')
  if (seen === undefined && startedMs === undefined) return undefined
  if (seen !== undefined && !isStamp(extractStamp(seen)))
    throw new FlagsError(
      'MALFORMED',
      "Flags-Seen must be a flag's version or a Flags-Latest value. Nothing was changed.",
    )
  return (stamp) => {
    if (seen !== undefined && stamp > seen) return true
    // A stop dated in the future would otherwise be impossible to end.
    const stoppedMs = stampToWallMs(stamp)
    return startedMs !== undefined && stoppedMs > startedMs && stoppedMs <= nodeTime.wallMs() + clockSkewMsMax
  }
}

/** Drops a write that its caller has given up on, for example while this process was paused. */
export function checkDeadline(reply: FastifyReply): void {
  const deadlineMs = parseTime(reply.request, 'Flags-Deadline') ?? Number.POSITIVE_INFINITY
  const lateMs = Math.ceil(nodeTime.wallMs() - deadlineMs)
  if (lateMs <= 0) return
  reply.header('flags-late-ms', lateMs)
  throw new FlagsError('DEADLINE_EXCEEDED', `The write missed its deadline by ${lateMs} ms. Nothing was changed.`)
}

function parseTime({ headers }: FastifyRequest, name: string): number | undefined {
  const text = headers[name.toLowerCase()]
  if (text === undefined) return undefined
  if (/^\d{1,15}$/.test(String(text))) return Number(text)
  throw new FlagsError('MALFORMED', `${name} must be a Unix time in milliseconds. Nothing was changed.`)
}
