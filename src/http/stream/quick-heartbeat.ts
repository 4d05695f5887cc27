import type { Writable } from 'node:stream'
import type { FastifyRequest } from 'fastify'
import { onClose } from '../transport/on-close.ts'
import type { EventStream } from './sse.ts'

/**
 * Milliseconds between comments for clients that ask with `Flags-Heartbeat`. They leave a node after three missed
 * ones, so a node that hangs delays a change by less than two seconds. Each comment costs one write.
 */
export const quickHeartbeatMs = 400
const comment = Buffer.from(':\n\n')

/** Browser keys are public, and pages are too many. */
export function wantsQuickHeartbeat({ headers, caller }: FastifyRequest): boolean {
  return headers['flags-heartbeat'] === 'true' && caller?.browser !== true
}

/** Sends comments until the response closes. */
export function startQuickHeartbeat(stream: EventStream, sink: Writable): void {
  const timer = setInterval(() => sink.writableLength === 0 && stream.push(comment), quickHeartbeatMs).unref()
  onClose(sink, () => clearInterval(timer))
}
