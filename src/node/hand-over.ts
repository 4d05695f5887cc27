import type { Logger } from 'pino'
import type { Now } from '../base/clock.ts'
import type { Mesh } from '../mesh/mesh.ts'
import type { Collection, ReplicaEvent } from '../replica/ports.ts'
import type { Counting } from './counting.ts'

export interface HandOverDeps {
  readonly mesh: Pick<Mesh, 'membership'>
  readonly rules: Collection
  readonly counting: Pick<Counting, 'handOver'>
  readonly onEvent: (listener: (event: ReplicaEvent) => void) => void
  readonly now: () => Now
  readonly logger: Logger
  readonly limitMs: number
}

/**
 * Hands all writes over to a peer before shutdown, because this disk may be deleted next. The HTTP server must still be
 * open, since peers use it to fetch large changes.
 */
export async function handOver(deps: HandOverDeps): Promise<void> {
  const { mesh, rules, counting, onEvent, now, logger, limitMs } = deps
  const startedMs = performance.now()
  const { promise, resolve } = Promise.withResolvers<Extract<ReplicaEvent, { type: 'handed-over' }>>()
  onEvent((event) => {
    if (event.type === 'handed-over') resolve(event)
  })
  rules.leave(now(), limitMs)
  const { to, unshared } = await promise
  const tookMs = Math.round(performance.now() - startedMs)
  if (to !== null) {
    logger.info({ to, tookMs }, 'a peer has all writes')
    await counting.handOver(Math.max(0, limitMs - tookMs))
  } else if (unshared > 0 && mesh.membership.members().length > 0) {
    logger.warn({ writes: unshared, tookMs }, 'only this disk has the last writes: keep it, or export the flags')
  }
}
