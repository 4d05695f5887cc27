import { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { nodeTime } from '../../base/node-time.ts'
import { open } from '../../http/access/access.ts'
import { noteFeature } from '../../http/earlier-members.ts'
import { textOf } from '../../http/server/json-body.ts'
import { accountWith, readBody } from '../../http/server/read-body.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import { readAlert } from './alert-message.ts'
import { applyAlert } from './apply-alert.ts'

const response = () =>
  z.object({
    changed: z.boolean(),
    because: z.string().optional().describe('The reason why nothing has changed'),
    stillServedBy: z.array(z.string()).optional().describe('After `back`: the rules that still serve the variation'),
  })

/**
 * Adds `POST /alerts/KEY`, for monitoring systems that can send neither headers nor chosen JSON. The secret of a key
 * with the role `alert` is part of the URL, and permits only the change of this key.
 */
export function alertRoute(
  app: App,
  { catalog, callers, budgets, logger }: Pick<RouteServices, 'catalog' | 'callers' | 'budgets' | 'logger'>,
): void {
  app.register(async (scope) => {
    scope.removeAllContentTypeParsers()
    scope.addContentTypeParser('*', (request, payload, done) => {
      readBody(
        request,
        payload,
        () => accountWith(budgets.bodies, request.ip),
        (error, bytes) => {
          done(error, bytes)
        },
      )
    })
    scope.route({
      method: 'POST',
      url: '/alerts/:secret',
      config: {
        // The handler checks the secret.
        access: open,
        operation: {
          tag: 'Keys',
          summary: 'Turn a flag off because of an alert',
          body: z.unknown().describe('The message of any monitoring system'),
          example: { status: 'firing' },
          errorResponses: { 404: 'The URL is unknown or revoked, or the flag does not exist' },
          responses: { 200: response },
        },
      },
      schema: { params: z.object({ secret: z.string() }) },
      async handler(request) {
        const nowMs = nodeTime.wallMs()
        const key = catalog.keys.authenticateAlert((request.params as { readonly secret: string }).secret, nowMs)
        if (!key) throw new FlagsError('NOT_FOUND', 'This URL for alerts is unknown, expired or revoked.')
        callers?.uses.noteUse(key.id, nowMs)
        const { calm, title, confirmUrl } = readAlert(textIn(request.body))
        if (confirmUrl !== undefined)
          logger.warn({ key: key.id, confirmUrl }, 'open the URL to receive the alerts of Amazon SNS')
        if (calm !== undefined) return { changed: false, because: `the message reports the state "${calm}"` }
        noteFeature(request, 'stops')
        return applyAlert(catalog, { key, title, from: request.ip, requestId: request.id, nowMs })
      },
    })
  })
}

/** A message that is not text reports a problem too. */
function textIn(body: unknown): string {
  try {
    return Buffer.isBuffer(body) ? textOf(body) : ''
  } catch {
    return ''
  }
}
