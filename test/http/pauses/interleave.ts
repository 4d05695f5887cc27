import { once } from 'node:events'
import { createServer, type IncomingMessage, request as send } from 'node:http'
import { syncBuiltinESMExports } from 'node:module'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import timers from 'node:timers/promises'
import type fc from 'fast-check'
import { catchUpMsMax } from '../../../src/base/limits.ts'
import type { Testbed } from '../testbed.ts'

export type Request = readonly [method: string, url: string, body?: unknown, headers?: Record<string, string>]

/** A client, whose times are numbers of pauses. */
export interface Client {
  readonly request: Request
  readonly startsAt: number
  /** Undefined for a client that waits for its response. */
  readonly leavesAfter?: number | undefined
}

/** Undefined for a client that has left. */
export type Response = { readonly status: number; readonly text: string } | undefined

const nextTurn = () => new Promise((resolve) => setImmediate(resolve))

/**
 * Sends the requests over real connections. Long work pauses after each step, and the scheduler decides when it
 * continues and when the disk responds. Returns when the node has no such work left.
 */
export async function interleave(
  bed: Testbed,
  scheduler: fc.Scheduler,
  clients: readonly Client[],
): Promise<Response[]> {
  // The server of the node would use the clock of this test to limit the requests of a turn.
  const server = createServer(bed.app.routing).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const responses: Response[] = []
  const open = new Map<number, IncomingMessage>()

  async function start([method, path, body, headers]: Request, index: number): Promise<void> {
    const sent = send({ host: '127.0.0.1', port, method, path, headers, agent: false })
    if (body) sent.setHeader('content-type', 'application/json')
    const read = async ([response]: IncomingMessage[]) => {
      responses[index] = { status: response!.statusCode!, text: await text(response!) }
    }
    const received = once(server, 'request')
    const close = () => open.delete(index)
    once(sent.on('error', close).end(JSON.stringify(body)), 'response')
      .then(read)
      .then(close, close)
    open.set(index, (await received)[0])
  }

  const restore = schedulePauses(bed, scheduler)
  try {
    const lastAt = Math.max(...clients.map(({ startsAt }) => startsAt))
    for (let pause = 0; pause <= lastAt || open.size + scheduler.count() > 0; pause++) {
      for (const [index, { request, startsAt, leavesAfter }] of clients.entries()) {
        if (pause === startsAt) await start(request, index)
        if (pause - startsAt === leavesAfter) open.get(index)?.socket.destroy()
      }
      if (scheduler.count() > 0) await scheduler.waitNext(1)
      await nextTurn()
    }
  } finally {
    restore()
    await scheduler.waitIdle()
    server.close().closeAllConnections()
  }
  return responses
}

/** Ends each time slice and catch-up at the next look at the clock. Returns a function that restores the globals. */
function schedulePauses({ replica }: Testbed, scheduler: fc.Scheduler): () => void {
  const { setImmediate } = timers
  const pause = () => scheduler.schedule(Promise.resolve(), 'pause')
  let nowMs = performance.now()
  performance.now = () => {
    nowMs += catchUpMsMax + 1
    return nowMs
  }
  Object.assign(timers, { setImmediate: pause })
  syncBuiltinESMExports()
  // A disk takes several pauses.
  replica.delayWrites((finish) => void pause().then(pause).then(pause).then(pause).then(finish))
  return () => {
    Reflect.deleteProperty(performance, 'now')
    Object.assign(timers, { setImmediate })
    syncBuiltinESMExports()
    replica.delayWrites(queueMicrotask)
  }
}
