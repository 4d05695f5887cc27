import { z } from 'zod'
import { FlagsError } from '../../../base/errors.ts'
import { allNamespaces } from '../../../base/register-keys.ts'
import { declaredEnvironments } from '../../../catalog/writes/declared-environments.ts'
import { canBeEnabled } from '../../../catalog/writes/protected-effects.ts'
import { defaultEnvironment } from '../../../evaluation/model/effective-settings.ts'
import { keySchema } from '../../../evaluation/model/schema.ts'
import { initReport } from '../../../schemas/environments.ts'
import { administeringAll } from '../../access/access.ts'
import { earlierMembersWarning } from '../../earlier-members.ts'
import { invalid } from '../../openapi/operation.ts'
import { ackFields, reason, trueOrFalse } from '../../schemas.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'

/** Each of them enlarges all flags. */
const declaredMax = 20

const query = z.strictObject({ ...ackFields, reason, dryRun: trueOrFalse.describe('Return the plan without writing') })
const name = keySchema.refine((text) => text !== defaultEnvironment, 'must not be default, which always exists')
const body = z.strictObject({ environments: z.array(name).min(1).max(declaredMax) })

/** Adds `POST /init`. */
export function initRoute(app: App, { catalog, node }: Pick<RouteServices, 'catalog' | 'node'>): void {
  const { environments, ruleset } = catalog

  function planEnvironment(name: string) {
    const flags = environments.inheritingFlags({ namespace: allNamespaces, name })
    const on = flags.filter((flag) => canBeEnabled(flag, name)).length
    return { name, created: !declaredEnvironments(ruleset).includes(name), flags: flags.length, on }
  }

  app.route({
    method: 'POST',
    url: '/init',
    config: {
      access: administeringAll,
      operation: {
        tag: 'Flags',
        summary:
          'Declare environments for all present and future namespaces. Users keep getting the same values. From then on, a change of a switch, rule or percentage must name an existing environment',
        example: { environments: ['staging', 'production'] },
        errorResponses: invalid,
        responses: { 200: () => initReport },
      },
    },
    schema: { querystring: query, body },
    async handler(request, reply) {
      const earlier = earlierMembersWarning(node, 'init')
      if (earlier !== undefined) throw new FlagsError('INVALID', `Nothing was changed, because ${earlier}.`)
      const names = [...new Set(request.body.environments)]
      return reply.runWrite(async (options) => {
        const plan = names.map(planEnvironment)
        if (!request.query.dryRun) await environments.declare(names, options)
        return { environments: plan, namespaces: ruleset.namespaces() }
      })
    },
  })
}
