import { z } from 'zod'
import { nodeTime } from '../../../base/node-time.ts'
import { forEachYielding } from '../../../base/pauses/yield-every.ts'
import type { Permissions } from '../../../catalog/audit-log/permissions.ts'
import { isOnAt } from '../../../evaluation/compile/time/schedule.ts'
import {
  defaultEnvironment,
  getEffectiveSettings,
  listOverridingEnvironments,
} from '../../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import { flagKeySchema } from '../../../evaluation/model/schema.ts'
import type { Ruleset } from '../../../evaluation/ruleset/ruleset.ts'
import type { FlagStop } from '../../../evaluation/ruleset/stops.ts'
import { type ListedStop, stopsResponse } from '../../../schemas/stops.ts'
import { reading } from '../../access/access.ts'
import { key, namespace, trueOrFalse } from '../../schemas.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'

const stopsQuery = z.strictObject({
  namespace,
  environment: key
    .optional()
    .describe('Only the stops that apply there, including those inherited from default. Default: all'),
  key: flagKeySchema.optional().describe('Only those of this flag'),
  held: trueOrFalse.describe('Only emergencies'),
})

/** Adds `GET /stops`, which says who has turned flags off or stopped their rollouts, when and why. */
export function stopsRoute(app: App, { catalog: { ruleset, currentKey } }: Pick<RouteServices, 'catalog'>): void {
  app.route({
    method: 'GET',
    url: '/stops',
    config: {
      access: reading,
      operation: { tag: 'Flags', summary: 'List switch-offs and stopped rollouts', responses: { 200: stopsResponse } },
    },
    schema: { querystring: stopsQuery },
    async handler({ query, permissions }) {
      return {
        stops: await listStops(ruleset, permissions, {
          ...query,
          key: query.key && currentKey(query.namespace, query.key),
        }),
      }
    },
  })
}

/** Returns the stops in force that a caller sees, newest first. */
export async function listStops(
  ruleset: Ruleset,
  permissions: Permissions,
  query: z.infer<typeof stopsQuery>,
): Promise<ListedStop[]> {
  const nowMs = nodeTime.wallMs()
  const asked = query.environment === undefined ? permissions.environments : [query.environment]
  const inForce: FlagStop[] = []
  const all = ruleset.stops(query.namespace, query.key)
  await forEachYielding(all, (stop) => {
    const flag = ruleset.flag(stop.namespace, stop.key)
    if (!flag || (query.held && !stop.held)) return
    if ((asked ?? [stop.environment]).some((name) => affectsEnvironment(stop, flag, name, nowMs))) inForce.push(stop)
  })
  return inForce
    .sort((a, b) => (a.stamp < b.stamp ? 1 : -1))
    .map(({ key, environment, action, held, at, stamp, by, reason }): ListedStop => {
      return { key, environment, action, held, at, version: stamp, ...(permissions.authors && { by, reason }) }
    })
}

function affectsEnvironment(stop: FlagStop, flag: Flag, environment: string, nowMs: number): boolean {
  if (stop.action === 'off' && isOnAt(getEffectiveSettings(flag, environment), nowMs)) return false
  if (stop.environment === environment) return true
  if (stop.environment !== defaultEnvironment) return false
  const own = stop.action === 'off' ? stop.exempt : listOverridingEnvironments(flag, 'fallthrough')
  return !own.includes(environment)
}
