import { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { approvalsMax } from '../../base/limits.ts'
import { allNamespaces } from '../../base/register-keys.ts'
import { namespaceOfSetting, requireEnvironment } from '../../catalog/writes/declared-environments.ts'
import { administeringAll, readingOverview } from '../../http/access/access.ts'
import { addWarning } from '../../http/add-warning.ts'
import { invalid } from '../../http/openapi/operation.ts'
import { warnOfNarrowScope } from '../../http/routes/changes/environment-warnings.ts'
import { ackFields, key, namespaceOrAll, namespaceOrWildcard, reason } from '../../http/schemas.ts'
import type { RouteServices } from '../../http/services.ts'
import type { HttpSettings } from '../../http/transport/limits.ts'
import type { App } from '../../http/types.ts'
import type { Approvals } from './approvals.ts'
import type { ProposalStatus, Proposals } from './ports.ts'
import type { Protection, Protections } from './protections.ts'
import { protectionResponse, protectionsResponse } from './schemas.ts'

const listQuery = z.strictObject({
  namespace: key.optional().describe('Default: all'),
  environment: key.optional().describe('Default: all'),
})
const writeQuery = z.strictObject({ namespace: namespaceOrAll, ...ackFields, reason })
const protectionBody = z.strictObject({
  approvals: z.int().min(1).max(approvalsMax).default(1).describe('Number of people, in addition to the author'),
})
const params = z.object({ environment: key })

/** Adds `/protections`, the environments whose changes require approval. */
export function protectionRoutes(
  app: App,
  { catalog: { ruleset }, settings, proposals, protections }: Pick<RouteServices, 'catalog' | 'settings'> & Approvals,
): void {
  app.route({
    method: 'GET',
    url: '/protections',
    config: {
      access: readingOverview,
      operation: {
        tag: 'Approvals',
        summary: 'List protected environments',
        responses: { 200: protectionsResponse },
      },
    },
    schema: { querystring: listQuery },
    handler({ permissions, query }) {
      const namespaces = permissions.namespacesAsked(query.namespace)
      const seen = protections.list(namespaces).filter((one) => {
        const isAsked = query.environment === undefined || query.environment === one.environment
        return isAsked && permissions.within(one.namespace).seesEnvironment(one.environment)
      })
      return { protections: seen.map((protection) => permissions.authored(protection)) }
    },
  })

  app.route({
    method: 'PUT',
    url: '/protections/:environment',
    config: {
      access: administeringAll,
      operation: {
        tag: 'Approvals',
        summary: 'Require approval for changes to an environment',
        example: { approvals: 1 },
        errorResponses: invalid,
        responses: { 200: protectionResponse },
      },
    },
    schema: { params, querystring: writeQuery, body: protectionBody },
    async handler(request, reply) {
      checkPeople(settings)
      const { environment } = request.params
      return reply.runWrite(async (options) => {
        const place = { namespace: namespaceOfSetting(ruleset, request.query.namespace), environment }
        requireEnvironment(ruleset, place)
        checkNotWeaker(protections, place, request.body.approvals)
        const released = await watchProposals(proposals)
        const protection = await protections.set({ ...place, ...request.body }, options)
        warnOfNarrowScope(reply, ruleset, place, protections.list())
        addWarning(reply, await released())
        return protection
      })
    },
  })

  app.route({
    method: 'DELETE',
    url: '/protections/:environment',
    config: {
      access: administeringAll,
      operation: {
        tag: 'Approvals',
        summary: 'Stop requiring approval for an environment',
        errorResponses: { 404: 'The environment is not protected', ...invalid },
        responses: { 204: null },
      },
    },
    schema: { params, querystring: writeQuery.extend({ namespace: namespaceOrWildcard }) },
    async handler(request, reply) {
      await reply.runWrite(async (options) => {
        const { namespace } = request.query
        const released = await watchProposals(proposals)
        addWarning(reply, await protections.remove({ namespace, ...request.params }, options))
        addWarning(reply, await released())
      })
      return reply.code(204).send()
    },
  })
}

/** Throws INVALID if a namespace asks for fewer approvals than all of them need, which would have no effect. */
function checkNotWeaker(
  protections: Protections,
  { namespace, environment }: Pick<Protection, 'namespace' | 'environment'>,
  approvals: number,
): void {
  const shared = protections.get({ namespace: allNamespaces, environment })?.approvals ?? 0
  if (namespace === allNamespaces || approvals >= shared) return
  const message = `All namespaces need ${shared} approvals in ${environment}. Nothing was changed. Omit the namespace to lower this.`
  throw new FlagsError('INVALID', message)
}

/** Throws INVALID on a node without sign-in, where approval is impossible. */
function checkPeople({ signIn }: Pick<HttpSettings, 'signIn'>): void {
  if (signIn) return
  const message = 'Only people who sign in can approve changes. Nothing was changed. Set FLAGS_SIGN_IN_ISSUER first.'
  throw new FlagsError('INVALID', message)
}

/**
 * Reads the proposals before a change of a protection. Returns a function for afterwards, which returns a warning if
 * the change has ended their wait for approvals.
 */
async function watchProposals(proposals: Pick<Proposals, 'list'>): Promise<() => Promise<string | undefined>> {
  const waiting = new Set((await proposals.list()).filter(isWaiting).map(({ id }) => id))
  return async () => {
    if (waiting.size === 0) return undefined
    const isReleased = (one: ProposalStatus) => waiting.has(one.id) && isApplicable(one)
    const { length } = (await proposals.list()).filter(isReleased)
    if (length === 0) return undefined
    return `everyone with the role write can now apply ${length} ${length === 1 ? 'proposal' : 'proposals'} without further approval: see flags-mesh proposals`
  }
}

function isWaiting({ state, required }: ProposalStatus): boolean {
  return state === 'open' && required > 0
}

function isApplicable({ state, required }: ProposalStatus): boolean {
  return state === 'approved' || (state === 'open' && required === 0)
}
