import { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { nodeTime } from '../../base/node-time.ts'
import { allNamespaces } from '../../base/register-keys.ts'
import { abbreviateList } from '../../base/text/list-text.ts'
import { namespaceOfSetting, requireEnvironment } from '../../catalog/writes/declared-environments.ts'
import { canBeEnabled } from '../../catalog/writes/protected-effects.ts'
import { formatInstant } from '../../evaluation/compile/time/instant.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import { listStepTimes } from '../../evaluation/model/served.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { administeringAll, readingOverview } from '../../http/access/access.ts'
import { addWarning } from '../../http/add-warning.ts'
import { noteFeature } from '../../http/earlier-members.ts'
import { invalid } from '../../http/openapi/operation.ts'
import { warnOfNarrowScope } from '../../http/routes/changes/environment-warnings.ts'
import { ackFields, instant, key, namespaceOrAll, namespaceOrWildcard, reason } from '../../http/schemas.ts'
import type { App } from '../../http/types.ts'
import type { Freeze, Freezes } from './freezes.ts'

const listQuery = z.strictObject({
  namespace: key.optional().describe('Default: all'),
  environment: key.optional().describe('Default: all'),
})
const writeQuery = z.strictObject({ namespace: namespaceOrAll, ...ackFields, reason })
const body = z.strictObject({ from: instant.optional().describe('Default: now'), until: instant })
const params = z.object({ environment: key })
const freezeShape = {
  namespace: z.string(),
  environment: z.string(),
  from: z.string(),
  until: z.string(),
  createdAt: z.string(),
  createdBy: z.string(),
}

export type ListedFreeze = z.infer<z.ZodObject<typeof freezeShape>>

/** Adds `/freezes`, the periods in which environments do not change. */
export function freezeRoutes(app: App, freezes: Freezes, ruleset: Ruleset): void {
  app.route({
    method: 'GET',
    url: '/freezes',
    config: {
      access: readingOverview,
      operation: {
        tag: 'Approvals',
        summary: 'List frozen environments',
        responses: { 200: () => z.object({ freezes: z.array(z.object(freezeShape)) }) },
      },
    },
    schema: { querystring: listQuery },
    handler({ permissions, query }) {
      const namespaces = permissions.namespacesAsked(query.namespace)
      const seen = freezes
        .list(namespaces)
        .filter((one) => permissions.within(one.namespace).seesEnvironment(one.environment))
        .filter((one) => (query.environment ?? one.environment) === one.environment)
      return { freezes: seen.map((freeze) => permissions.authored(freeze)) }
    },
  })

  app.route({
    method: 'PUT',
    url: '/freezes/:environment',
    config: {
      access: administeringAll,
      operation: {
        tag: 'Approvals',
        summary: 'Freeze an environment',
        example: { from: '2099-11-26T00:00:00Z', until: '2099-12-01T00:00:00Z' },
        errorResponses: invalid,
        responses: { 200: () => z.object(freezeShape) },
      },
    },
    schema: { params, querystring: writeQuery, body },
    async handler(request, reply) {
      const nowMs = nodeTime.wallMs()
      const { from = nowMs, until } = request.body
      if (until <= Math.max(from, nowMs)) {
        const faults = [{ path: 'until', message: 'must be in the future, and later than `from`' }]
        throw new FlagsError('INVALID', 'The period has already ended. Nothing was changed.', { faults })
      }
      const { environment } = request.params
      const period = { from: new Date(from).toISOString(), until: new Date(until).toISOString() }
      return reply.runWrite(async (options) => {
        const place = { namespace: namespaceOfSetting(ruleset, request.query.namespace), environment }
        requireEnvironment(ruleset, place)
        const before = freezes.get(place)
        const freeze = await freezes.set({ ...place, ...period }, options, {
          frozen: period,
        })
        const namespaces = place.namespace === allNamespaces ? ruleset.namespaces() : [place.namespace]
        noteFeature(request, 'freezes')
        const warnings = [
          ...replacedPeriod(before, freeze, nowMs),
          ...plannedSteps(namespaces.flatMap(ruleset.flags), freeze),
        ]
        addWarning(reply, ...warnings)
        warnOfNarrowScope(reply, ruleset, place, freezes.list())
        return freeze
      })
    },
  })

  app.route({
    method: 'DELETE',
    url: '/freezes/:environment',
    config: {
      access: administeringAll,
      operation: {
        tag: 'Approvals',
        summary: 'Lift a freeze',
        errorResponses: { 404: 'The environment is not frozen', ...invalid },
        responses: { 204: null },
      },
    },
    schema: { params, querystring: writeQuery.extend({ namespace: namespaceOrWildcard }) },
    async handler(request, reply) {
      await reply.runWrite(async (options) => {
        const { namespace } = request.query
        addWarning(reply, await freezes.remove({ namespace, ...request.params }, options))
      })
      return reply.code(204).send()
    },
  })
}

/** Returns a warning if a new freeze leaves out a part of the earlier one. */
function replacedPeriod(before: Freeze | undefined, { from, until }: Freeze, nowMs: number): readonly string[] {
  if (!before || Date.parse(before.until) <= nowMs) return []
  const isIncluded = Date.parse(from) <= Math.max(nowMs, Date.parse(before.from)) && until >= before.until
  return isIncluded ? [] : [`this replaces the period from ${before.from} until ${before.until}`]
}

/** Steps that a warning lists. */
const stepsListedMax = 50

/** Returns a warning if schedules change what the environment serves during a freeze, which does not stop them. */
function plannedSteps(flags: readonly Flag[], { environment, from, until }: Freeze): readonly string[] {
  const fromMs = Date.parse(from)
  const untilMs = Date.parse(until)
  const found = flags.flatMap((flag) => {
    if (!canBeEnabled(flag, environment)) return []
    return listStepTimes(flag, environment)
      .filter((atMs) => fromMs <= atMs && atMs < untilMs)
      .map((atMs) => `${encodeURI(flag.key)} at ${formatInstant(atMs)}`)
  })
  if (found.length === 0) return []
  return [`schedules still change flags in this period: ${abbreviateList(found, stepsListedMax)}`]
}
