import type { IncomingMessage } from 'node:http'
import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { nodeTime } from '../../base/node-time.ts'
import { open } from '../../http/access/access.ts'
import { noteFeature } from '../../http/earlier-members.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import { noteWrite } from '../../http/writes/replication-warnings.ts'
import { logAlerts } from './alert-log.ts'
import { type AlertMessage, readAlert } from './alert-message.ts'
import { applyAlert } from './apply-alert.ts'

const response = () =>
  z.object({
    changed: z.boolean(),
    because: z.string().optional().describe('The reason why nothing has changed'),
    stillServedBy: z.array(z.string()).optional().describe('After `back`: the rules that still serve the variation'),
  })

/**
 * Adds `POST /alerts/KEY`, for monitoring systems that cannot send custom headers or JSON. The URL contains the secret
 * of a key with the `alert` role, which only permits the action configured for that key.
 */
export function alertRoute(
  app: App,
  { catalog, callers, logger }: Pick<RouteServices, 'catalog' | 'callers' | 'logger'>,
): void {
  const authenticate = ({ params }: FastifyRequest) =>
    catalog.keys.authenticateAlert((params as { readonly secret: string }).secret, nodeTime.wallMs())
  app.register(async (scope) => {
    scope.removeAllContentTypeParsers()
    // Only the sender of a valid URL can make the node read a body without a limit.
    scope.addContentTypeParser('*', async (request: FastifyRequest, payload: IncomingMessage) =>
      authenticate(request) ? readAlert(payload).catch(brokenOff) : undefined,
    )
    logAlerts(scope, logger, authenticate)
    scope.route({
      method: 'POST',
      url: '/alerts/:secret',
      config: {
        // The handler checks the secret.
        access: open,
        operation: {
          tag: 'Keys',
          summary: 'Turn a flag off when an alert fires',
          body: z.unknown().describe('The message of any monitoring system'),
          example: { status: 'firing' },
          errorResponses: { 404: 'The URL is unknown or revoked, or the flag does not exist' },
          responses: { 200: response },
        },
      },
      schema: { params: z.object({ secret: z.string() }) },
      async handler(request, reply) {
        const nowMs = nodeTime.wallMs()
        const key = authenticate(request)
        if (!key) throw new FlagsError('NOT_FOUND', 'This URL for alerts is unknown, expired or revoked.')
        callers?.uses.noteUse(key.id, nowMs)
        const { calm, isTest, title, confirmUrl } = (request.body ?? {}) as AlertMessage
        if (isTest) return { changed: false, because: 'the message is a test: the URL works, and nothing has changed' }
        if (confirmUrl !== undefined)
          logger.warn({ key: key.id, confirmUrl }, 'open the URL to receive the alerts of Amazon SNS')
        if (calm !== undefined) return { changed: false, because: `the message reports the state "${calm}"` }
        noteFeature(request, 'stops')
        const result = await applyAlert(catalog, {
          key,
          title,
          from: request.ip,
          requestId: request.id,
          ack: noteWrite(request),
          nowMs,
        })
        await reply.checkSwitchOffIsServed()
        return result
      },
    })
  })
}

function brokenOff(): never {
  throw new FlagsError('MALFORMED', 'The connection ended before the end of the body.')
}
