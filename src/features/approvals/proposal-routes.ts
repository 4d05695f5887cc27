import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { type Access, overviewing, watchingNode } from '../../http/access/access.ts'
import { requireRole } from '../../http/access/guard.ts'
import { permissionsWithRole } from '../../http/access/select-grants.ts'
import { addWarning } from '../../http/add-warning.ts'
import { invalid } from '../../http/openapi/operation.ts'
import { ackFields, approvalFields, impact, key, reason } from '../../http/schemas.ts'
import type { App } from '../../http/types.ts'
import type { DecisionResult, Person, ProposalStatus } from './ports.ts'
import { identifyPerson, type ProposalResponseDeps, proposalResponse, wholeProposalResponse } from './proposing.ts'
import { proposalsResponse } from './schemas.ts'

const listQuery = z.strictObject({ namespace: key.optional().describe('Default: all') })
const decisionQuery = z.strictObject(ackFields)
const applyQuery = z.strictObject({ ...ackFields, emergency: approvalFields.emergency, reason })
const decisionBody = z.strictObject({ comment: reason }).nullish()
const idParams = z.object({ id: z.string() })

/** Proposals can contain several namespaces. The handlers check the access. */
const readingProposal: Access = watchingNode
const deciding: Access = { ...readingProposal, role: 'write' }

const missing = { 404: 'There is no open proposal with this id' } as const
const errorResponses = { ...missing, 412: 'The flags or segments have changed since the proposal', ...invalid } as const

/** Adds `/proposals`: list, read, approve, decline, apply and withdraw. Writes with `?propose=true` create them. */
export function proposalRoutes(app: App, deps: ProposalResponseDeps): void {
  const { proposals } = deps

  app.route({
    method: 'GET',
    url: '/proposals',
    config: {
      access: overviewing,
      operation: {
        tag: 'Approvals',
        summary: 'List open proposals',
        responses: { 200: proposalsResponse },
      },
    },
    schema: { querystring: listQuery },
    async handler(request) {
      const { namespace } = request.query
      const isAsked = ({ changes }: ProposalStatus) =>
        namespace === undefined || changes.some((change) => change.namespace === namespace)
      const shown = (await proposals.list()).filter((one) => isAsked(one) && proposals.covers(request.permissions, one))
      return { proposals: shown.map((status) => proposalResponse(request, deps, status, false)) }
    },
  })

  app.route({
    method: 'GET',
    url: '/proposals/:id',
    config: {
      access: readingProposal,
      operation: {
        tag: 'Approvals',
        summary: 'Read a proposal with its changes',
        errorResponses: missing,
        responses: { 200: 'proposal' },
      },
    },
    schema: { params: idParams, querystring: z.looseObject({ impact }) },
    handler: async (request) => buildResponse(request, deps, { status: await visible(request, deps) }),
  })

  opinionRoutes(app, deps)
  endingRoutes(app, deps)
}

/** Throws NOT_FOUND for proposals that the caller may not see. */
async function visible(
  { permissions, params }: FastifyRequest,
  { proposals }: ProposalResponseDeps,
): Promise<ProposalStatus> {
  const { id } = params as z.infer<typeof idParams>
  const status = await proposals.get(id)
  if (proposals.covers(permissions, status)) return status
  throw new FlagsError('NOT_FOUND', `There is no open proposal "${id}" on which your role allows this action.`)
}

async function buildResponse(
  request: FastifyRequest,
  deps: ProposalResponseDeps,
  { status, applied, warnings }: DecisionResult,
) {
  const shown = await wholeProposalResponse(request, deps, status, warnings)
  return applied === undefined ? shown : { ...shown, state: 'applied', applied }
}

function opinionRoutes(app: App, deps: ProposalResponseDeps): void {
  for (const verb of ['approve', 'decline'] as const) {
    app.route({
      method: 'POST',
      url: `/proposals/:id/${verb}`,
      config: {
        access: deciding,
        operation: {
          tag: 'Approvals',
          summary: verb === 'approve' ? 'Approve a proposal. The last approval applies it' : 'Decline a proposal',
          example: { comment: 'looks good' },
          errorResponses,
          responses: { 200: 'proposal' },
        },
      },
      schema: { params: idParams, querystring: decisionQuery, body: decisionBody },
      async handler(request, reply) {
        const decided = await reply.runWrite(async (options) => {
          const { id } = await visible(request, deps)
          const person = requirePerson(request)
          const opinion = { agrees: verb === 'approve', comment: request.body?.comment }
          return deps.proposals.decide(id, opinion, person, options)
        })
        return buildResponse(request, deps, decided)
      },
    })
  }
}

function endingRoutes(app: App, deps: ProposalResponseDeps): void {
  const { proposals } = deps

  app.route({
    method: 'POST',
    url: '/proposals/:id/apply',
    config: {
      access: deciding,
      operation: {
        tag: 'Approvals',
        summary: 'Apply an approved proposal, or bypass approval in an emergency',
        errorResponses,
        responses: { 200: 'proposal' },
      },
    },
    schema: { params: idParams, querystring: applyQuery },
    async handler(request, reply) {
      const decided = await reply.runWrite(async (options) =>
        proposals.apply((await visible(request, deps)).id, options),
      )
      const { state, required } = decided.status
      if (state === 'open' && required === 0)
        addWarning(reply, 'the proposal has no approvals, and no longer affects a protected environment')
      return buildResponse(request, deps, decided)
    },
  })

  app.route({
    method: 'DELETE',
    url: '/proposals/:id',
    config: {
      access: deciding,
      operation: {
        tag: 'Approvals',
        summary: 'Withdraw a proposal (author or administrator only)',
        errorResponses: missing,
        responses: { 204: null },
      },
    },
    schema: { params: idParams, querystring: decisionQuery },
    async handler(request, reply) {
      await reply.runWrite(async (options) => {
        const proposal = await visible(request, deps)
        const { id, author } = proposal
        const asAdmin = request.caller && permissionsWithRole(request.caller, 'admin')
        if (author.id !== request.caller?.id && !(asAdmin && proposals.covers(asAdmin, proposal)))
          requireRole(request, 'admin', 'Withdrawing the proposal of another author')
        await proposals.withdraw(id, options)
      })
      return reply.code(204).send()
    },
  })
}

/** Throws FORBIDDEN for API keys and CI jobs. Several of them can belong to one person. */
function requirePerson(request: FastifyRequest): Person {
  const person = identifyPerson(request)
  if (person) return person
  throw new FlagsError('FORBIDDEN', 'API keys and CI jobs cannot review proposals. Sign in to approve or decline.')
}
