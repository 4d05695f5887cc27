import type { App } from '../types.ts'
import { contactOf } from './client.ts'
import type { ConnectedClients } from './clients.ts'
import { pollOf } from './poll.ts'

/** Notes polls and reports of clients at the routes that state a `client`. See `ConnectedClients`. */
export function noteClients(app: App, clients: ConnectedClients): void {
  app.addHook('onRoute', (route) => {
    const { client: kind, clientRoute, reports, access } = route.config ?? {}
    if (!kind || clientRoute) return
    const isEvaluated = access?.shows === 'values'
    route.onResponse = [route.onResponse ?? []].flat()
    route.onResponse.push((request, reply, done) => {
      const isUnchanged = reply.statusCode === 304
      const isStream = reply.getHeader('content-type') === 'text/event-stream'
      if (reports) clients.reported(request)
      else if (!isStream && (isUnchanged || reply.statusCode === 200)) {
        const startedMs = performance.now() - reply.elapsedTime
        const poll = pollOf(contactOf(request), { kind, isEvaluated, isUnchanged, startedMs })
        if (poll) clients.polled(poll)
      }
      done()
    })
  })
}
