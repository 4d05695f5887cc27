import { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { nodeTime } from '../../base/node-time.ts'
import type { AlertKey } from '../../catalog/access/api-keys.ts'
import { environmentsLeft } from '../../catalog/access/api-keys.ts'
import { applyMergePatch } from '../../catalog/model/merge-patch.ts'
import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import { open } from '../../http/access/access.ts'
import { textOf } from '../../http/server/json-body.ts'
import { accountWith, readBody } from '../../http/server/read-body.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import { environmentPatch } from '../../http/writes/environment-writes.ts'
import { rolloutPatch } from '../../http/writes/rollout-patch.ts'
import { readAlert } from './alert-message.ts'

const response = () =>
  z.object({
    changed: z.boolean(),
    because: z.string().optional().describe('The reason why nothing has changed'),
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
        const namespace = key.namespaces?.[0] ?? 'default'
        const left = environmentsLeft(catalog.flags.get(namespace, key.alert.flag), key)
        const cause = title === undefined ? 'Alert' : `Alert: ${title}`
        const { value, former } = await catalog.flags.revise(
          namespace,
          key.alert.flag,
          (held) => applyMergePatch(held, changeFor(key, held, nowMs)),
          {
            actor: { id: key.id, name: key.name, from: request.ip },
            requestId: request.id,
            reason: left.length === 0 ? cause : `${cause} (unchanged in ${left.join(', ')})`,
            approval: { because: 'emergency' },
          },
        )
        return value.version === former?.version
          ? { changed: false, because: 'an earlier alert has already made the change' }
          : { changed: true }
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

function changeFor({ alert, environments }: AlertKey, held: Flag, nowMs: number): unknown {
  const environment = environments?.[0] ?? defaultEnvironment
  if (alert.action === 'back') return rolloutPatch(held, { percentage: 0, environment }, nowMs)
  // A schedule would turn the flag on again.
  return environmentPatch(environment, { enabled: false, switchSchedule: null })
}
