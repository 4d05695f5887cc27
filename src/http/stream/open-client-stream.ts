import type { FastifyReply } from 'fastify'
import { toNetwork } from '../../base/to-network.ts'
import type { RouteServices } from '../services.ts'
import { onClose } from '../transport/on-close.ts'
import type { EventStream, StreamOptions } from './sse.ts'
import { startEventStream } from './start-event-stream.ts'

/**
 * Milliseconds between comments for clients that ask with `Flags-Heartbeat`. They leave a node after three missed
 * ones, so a node that hangs delays a change by less than two seconds. Each comment costs one write.
 */
const quickHeartbeatMs = 400
const noFrame = Buffer.alloc(0)

/** Starts a stream with the headers and the heartbeat that our clients expect. Throws OVERLOADED. */
export function openClientStream(
  reply: FastifyReply,
  options: Pick<StreamOptions, 'catchUp' | 'isGzip'>,
  { catalog, isAdmitted, nodes, streams }: Pick<RouteServices, 'catalog' | 'isAdmitted' | 'nodes' | 'streams'>,
): EventStream {
  const { request, raw: sink } = reply
  // Browser keys are public, and pages are too many.
  const isQuick = request.headers['flags-heartbeat'] === 'true' && request.caller?.browser !== true

  function start(): void {
    reply.header('flags-version', catalog.root())
    if (request.permissions.sees('rules')) reply.headers(nodes())
    if (isQuick) reply.header('flags-heartbeat', quickHeartbeatMs)
    if (options.isGzip) reply.header('content-encoding', 'gzip')
    startEventStream(reply)
  }

  const stream = streams.open({
    ...options,
    sink,
    start,
    key: request.caller?.id,
    address: toNetwork(request.ip),
    isAdmitted: () => isAdmitted(request),
    endsMs: request.accessEndsMs,
  })
  if (isQuick) {
    const timer = setInterval(
      () => sink.writableLength === 0 && stream.push(noFrame, ':\n\n'),
      quickHeartbeatMs,
    ).unref()
    onClose(sink, () => clearInterval(timer))
  }
  return stream
}
