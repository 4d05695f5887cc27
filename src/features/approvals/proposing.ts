import type { FastifyRequest } from 'fastify'
import type { Warning } from '../../authoring/warnings/warning.ts'
import { stampToWallMs } from '../../base/register.ts'
import { ChangeSummary } from '../../catalog/model/change-summary.ts'
import { shownWarnings } from '../../catalog/warnings/change-warnings.ts'
import { permissionsWithRole } from '../../http/access/select-grants.ts'
import { takeBodyWarnings } from '../../http/server/json-body.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import { findSession } from '../sign-in/authenticator.ts'
import type { Approvals } from './approvals.ts'
import type { Person, ProposalStatus, ShownChange } from './ports.ts'
import { computeExpiryMs } from './proposal-records.ts'
import { ApprovalRequired } from './write-check.ts'

export type ProposalResponseDeps = Pick<RouteServices, 'catalog' | 'node' | 'settings' | 'warningCollector'> & Approvals

/** Returns the caller as a person, or undefined for API keys, CI jobs and readers, which cannot approve. */
export function identifyPerson({ caller }: FastifyRequest): Person | undefined {
  const session = findSession(caller)
  const permissions = caller && permissionsWithRole(caller, 'write')
  if (!session || session.issuer !== undefined || !permissions) return undefined
  return { id: session.id, name: session.name, claims: session.claims, permissions }
}

/** Returns the URL of the page that shows a proposal. */
function buildProposalUrl({ settings, node }: ProposalResponseDeps, { id }: Pick<ProposalStatus, 'id'>): string {
  return `${(settings.signIn?.url ?? node.url).replace(/\/$/, '')}/ui/proposals/${id}`
}

/** Returns a proposal as the caller sees it. `isWhole` adds the definitions. */
export function proposalResponse(
  request: FastifyRequest,
  deps: ProposalResponseDeps,
  status: ProposalStatus,
  isWhole: boolean,
): object {
  const { permissions } = request
  const { id, state, author, reason, required, stamp } = status
  const person = identifyPerson(request)
  const seen = (definition: object | null) => (definition ? permissions.flag(definition) : undefined)
  // Complete, because people approve what they see.
  const { proposals } = deps
  const { ruleset } = deps.catalog
  const listed = isWhole ? proposals.shownChanges(status) : new ChangeSummary(status.changes, ruleset.segment).list()
  const changes = listed.map(({ kind, namespace, key, before, saved = null, after }: ShownChange) => {
    const common = {
      kind,
      namespace,
      key,
      change: before === null ? 'created' : after === null ? 'deleted' : 'updated',
    }
    return isWhole ? { ...common, before: seen(before), saved: seen(saved), after: seen(after) } : common
  })
  return {
    id,
    url: buildProposalUrl(deps, status),
    state,
    author,
    reason,
    required,
    createdAt: new Date(stampToWallMs(stamp)).toISOString(),
    expiresAt: new Date(computeExpiryMs(stamp)).toISOString(),
    environments: status.environments.map(({ namespace, environment, approvals }) => {
      return { namespace, environment, approvals }
    }),
    opinions: status.opinions.map(({ by, agrees, comment, counts, stamp }) => {
      return { by, agrees, comment, counts, at: new Date(stampToWallMs(stamp)).toISOString() }
    }),
    changes,
    mayDecide: person !== undefined && proposals.explainIneligible(status, person) === undefined,
  }
}

/** Returns a proposal with its definitions and the warnings about them, as the caller sees it. */
export async function wholeProposalResponse(
  request: FastifyRequest,
  deps: ProposalResponseDeps,
  status: ProposalStatus,
  ofWrite: readonly Warning[] = [],
): Promise<object> {
  const found = await deps.warningCollector.ofChanges(status.changes, request.permissions)
  const adjusted = ofWrite.filter(({ path }) => request.permissions.seesPath(path))
  const warnings = shownWarnings([...takeBodyWarnings(request), ...adjusted, ...found])
  const isAsked = (request.query as { readonly impact?: boolean }).impact
  const impact = isAsked
    ? await request.reportImpact(deps.proposals.pendingChanges(status.id) ?? status.changes)
    : undefined
  return { ...proposalResponse(request, deps, status, true), impact, ...(warnings.length > 0 && { warnings }) }
}

/** Responds with 202 to a write that became a proposal. Covers all routes of the scope that are added later. */
export function proposeWrites(app: App, deps: ProposalResponseDeps): void {
  app.setErrorHandler(async (error, request, reply) => {
    const status = error instanceof ApprovalRequired && error.proposal
    // The handler of the outer scope answers all other errors.
    if (!status) throw error
    const response = await wholeProposalResponse(request, deps, status)
    return reply.code(202).header('location', buildProposalUrl(deps, status)).send(response)
  })
}
