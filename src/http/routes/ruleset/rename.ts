import { z } from 'zod'
import type { Warning } from '../../../authoring/warnings/warning.ts'
import { findRenameTarget } from '../../../evaluation/model/former-key.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import { flagKeySchema } from '../../../evaluation/model/schema.ts'
import { renamedResponse } from '../../../schemas/renamed.ts'
import { writing } from '../../access/access.ts'
import { exists, ifMatch, invalid, missing, stale } from '../../openapi/operation.ts'
import { editQuery, keyParams } from '../../schemas.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'
import { sendChanges } from '../../writes/writing.ts'

const renameBody = z.strictObject({ to: flagKeySchema.describe('The new key') })

/** Adds `POST /flags/:key/rename`. */
export function renameRoute(
  app: App,
  { catalog, warningCollector }: Pick<RouteServices, 'catalog' | 'warningCollector'>,
): void {
  app.route({
    method: 'POST',
    url: '/flags/:key/rename',
    config: {
      access: writing,
      operation: {
        tag: 'Flags',
        summary: 'Rename a flag, keeping the old key as an alias',
        headers: ifMatch,
        example: { to: 'checkout-v2' },
        errorResponses: { ...missing, ...exists, ...stale, ...invalid },
        responses: { 200: renamedResponse },
      },
    },
    schema: { params: keyParams, querystring: editQuery, body: renameBody },
    async handler(request, reply) {
      const {
        params: { key },
        body: { to },
        query,
      } = request
      const written = await reply.runWrite((options) =>
        catalog.rename({ namespace: query.namespace, key, to }, options),
      )
      const flag = written.changes.find((change) => change.kind === 'flag' && change.key === key)?.before as
        | Flag
        | undefined
      const { warnings = [], approvals } = written.value
      const others = written.changes.filter((change) => change.kind !== 'flag' || ![key, to].includes(change.key))
      const moved = written.changes.filter(({ after }) => findRenameTarget(after as Flag | null) === undefined)
      const lost = (await warningCollector.ofChanges(moved, request.permissions)).filter(
        ({ code, path }) => code === 'SDK_UNSUPPORTED' && path.startsWith(`flags.${to}.`),
      )
      const value = {
        key: to,
        formerKey: key,
        references: others.length,
        approvals,
        warnings: [...warnings, ...lost, ...renameWarnings(flag, to)],
      }
      // The other warnings of these flags would only repeat with the new key.
      return sendChanges(reply, { ...written, value }, { ofChanges: async () => [] })
    },
  })
}

function renameWarnings(flag: Flag | undefined, to: string): readonly Warning[] {
  const warnings: Warning[] = []
  if (flag && JSON.stringify(flag).includes('"fractional"')) {
    const message = `JsonLogic with "fractional" can assign users by the key. Compare ${flag.key} and ${to}.`
    warnings.push({ code: 'USERS_REASSIGNED', path: '', message })
  }
  if (flag?.experiment) {
    const message = `The experiment of ${flag.key} starts again, with the users of ${to}.`
    warnings.push({ code: 'EXPERIMENT_RESTARTED', path: '', message })
  }
  return warnings
}
