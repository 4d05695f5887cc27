import type { OutgoingHttpHeaders } from 'node:http'
import type { FastifyReply } from 'fastify'

/**
 * Sends the headers of an event stream, with those that the reply already has. Bypasses Fastify from here on, because
 * it would keep a second buffer for each stream.
 */
export function startEventStream(reply: FastifyReply): void {
  reply
    .header('content-type', 'text/event-stream')
    .header('cache-control', 'no-store')
    // Otherwise nginx holds events back until its buffer is full.
    .header('x-accel-buffering', 'no')
    .hijack()
  reply.raw.writeHead(200, reply.getHeaders() as OutgoingHttpHeaders)
}
