import type { FastifyRequest } from 'fastify'
import type { Logger } from 'pino'
import type { AlertKey } from '../../catalog/access/api-keys.ts'
import type { App } from '../../http/types.ts'
import type { AlertMessage } from './alert-message.ts'

/** The response to an alert. */
interface Decision {
  readonly changed?: boolean
  readonly because?: string
}

/** Logs each alert in a scope and the decision taken. Log lines name the key, but never contain its secret. */
export function logAlerts(
  scope: App,
  logger: Pick<Logger, 'info' | 'warn'>,
  authenticate: (request: FastifyRequest) => AlertKey | undefined,
): void {
  function buildLogFields(request: FastifyRequest) {
    const { id, name, alert, namespaces = ['default'], environments = ['default'] } = authenticate(request) ?? {}
    const { title } = (request.body ?? {}) as AlertMessage
    const place = alert && { flag: alert.flag, namespace: namespaces[0], environment: environments[0] }
    return { reqId: request.id, from: request.ip, key: id, keyName: name, ...place, action: alert?.action, title }
  }
  scope.addHook('preSerialization', async (request, reply, payload) => {
    if (reply.statusCode !== 200) return
    const { changed, because: reason } = payload as Decision
    logger.info({ ...buildLogFields(request), reason }, changed ? 'alert changed a flag' : 'alert changed nothing')
  })
  scope.addHook('onError', async (request, _reply, { message: reason }) => {
    // Anyone can send requests with an unknown URL.
    logger[authenticate(request) ? 'warn' : 'info']({ ...buildLogFields(request), reason }, 'alert rejected')
  })
}
