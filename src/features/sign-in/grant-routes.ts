import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { nodeTime } from '../../base/node-time.ts'
import type { Catalog } from '../../catalog/ports.ts'
import { administeringAll } from '../../http/access/access.ts'
import { addWarning } from '../../http/add-warning.ts'
import { invalid, missing } from '../../http/openapi/operation.ts'
import { findUnusedNames } from '../../http/routes/access/find-unused-names.ts'
import { ackFields, line, reason } from '../../http/schemas.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import type { AccessRights } from './access-rights.ts'
import { findSession, parsePersonUse } from './authenticator.ts'
import { grantResponse, grantsResponse, newGrantBody, peopleResponse } from './grant-schemas.ts'
import type { NewGrant } from './grants.ts'
import { isSameIssuer } from './same-issuer.ts'

const grantsQuery = z.strictObject({ ...ackFields, reason })

export type GrantsDeps = Pick<RouteServices, 'catalog' | 'keyUses' | 'settings'> & { readonly rights: AccessRights }

/** Adds `/grants`, the rights of people and CI jobs, and `/sessions`, which lists people and ends their sessions. */
export function grantRoutes(app: App, deps: GrantsDeps): void {
  const { catalog, rights, settings } = deps
  const { jobTokens } = settings
  sessionRoutes(app, deps)

  app.route({
    method: 'GET',
    url: '/grants',
    config: {
      access: administeringAll,
      operation: { tag: 'People', summary: 'List the rights of people', responses: { 200: grantsResponse } },
    },
    handler: ({ caller }) => ({
      grants: rights.grants.list().map((one) => {
        const { claims, issuer } = findSession(caller) ?? {}
        const isOwn = claims && rights.grants.resolveRights(claims, issuer, one.id)?.role !== 'admin'
        return isOwn ? { ...one, own: true } : one
      }),
    }),
  })

  app.route({
    method: 'POST',
    url: '/grants',
    config: {
      access: administeringAll,
      operation: {
        tag: 'People',
        summary: 'Grant access to people or CI jobs',
        example: { claim: 'groups', value: 'shop', role: 'write', namespaces: ['shop'] },
        errorResponses: invalid,
        responses: { 201: grantResponse },
      },
    },
    schema: { querystring: grantsQuery, body: newGrantBody },
    async handler(request, reply) {
      checkLasting(request)
      checkIssuer(request.body.issuer, jobTokens?.issuers)
      checkReviewed(request.body)
      const made = await reply.runWrite((options) => rights.grants.create(request.body, options))
      const warnings = grantWarnings(catalog.ruleset, made, settings.signIn !== undefined)
      addWarning(reply, ...warnings)
      return reply.code(201).send(made)
    },
  })

  app.route({
    method: 'DELETE',
    url: '/grants/:id',
    config: {
      access: administeringAll,
      operation: { tag: 'People', summary: 'Take rights back', errorResponses: missing, responses: { 204: null } },
    },
    schema: { params: z.object({ id: z.string() }), querystring: grantsQuery },
    async handler(request, reply) {
      await reply.runWrite((options) => rights.grants.remove(request.params.id, options))
      return reply.code(204).send()
    },
  })
}

/** Returns why a grant does not give the expected access: a typo, or a node without sign-in. */
function grantWarnings(ruleset: Catalog['ruleset'], grant: NewGrant, hasSignIn: boolean): readonly string[] {
  const { namespaces, environments } = findUnusedNames(ruleset, grant)
  return [
    ...(grant.issuer === undefined && !hasSignIn
      ? ['people cannot sign in at this node: set FLAGS_SIGN_IN_ISSUER']
      : []),
    ...namespaces.map((name) => `the namespace ${encodeURI(name)} has no flags: check the spelling`),
    ...environments.map((name) => `no flag has the environment ${encodeURI(name)}: check the spelling`),
  ]
}

function sessionRoutes(app: App, { rights, keyUses }: GrantsDeps): void {
  app.route({
    method: 'GET',
    url: '/sessions',
    config: {
      access: administeringAll,
      operation: { tag: 'People', summary: 'List the people of the last 90 days', responses: { 200: peopleResponse } },
    },
    handler() {
      const grants = new Map(rights.grants.list().map((one) => [one.id, one]))
      const found = keyUses.all(nodeTime.wallMs()).flatMap(([use, usedMs]) => {
        const person = parsePersonUse(use)
        if (!person) return []
        const { grant, ...who } = person
        const role = grants.get(grant)?.role
        return { ...who, lastUsedAt: new Date(usedMs).toISOString(), ...(role && { role, grant }) }
      })
      // A person whose access has changed has several uses.
      const oldestFirst = found.sort((a, b) => a.lastUsedAt.localeCompare(b.lastUsedAt))
      return { people: [...new Map(oldestFirst.map((one) => [`${one.id} ${one.name}`, one])).values()].reverse() }
    },
  })

  app.route({
    method: 'DELETE',
    url: '/sessions/:who',
    config: {
      access: administeringAll,
      operation: { tag: 'People', summary: 'End all sessions of a person', responses: { 204: null } },
    },
    schema: { params: z.object({ who: line }), querystring: grantsQuery },
    async handler(request, reply) {
      await reply.runWrite((options) => rights.endedSessions.end(request.params.who, options))
      return reply.code(204).send()
    },
  })
}

/** Throws FORBIDDEN for a key that expires, because the grant would outlive it. */
function checkLasting({ caller }: FastifyRequest): void {
  if (caller?.expiresAt === undefined) return
  throw new FlagsError('FORBIDDEN', 'Your key expires, and a grant does not. Use a key without an expiry.')
}

/** Throws INVALID for people, who can approve the changes of each other. */
function checkReviewed({ reviewed, issuer }: NewGrant): void {
  if (!reviewed || issuer !== undefined) return
  const faults = [{ path: 'reviewed', message: 'is only for CI jobs, which have an issuer' }]
  throw new FlagsError('INVALID', 'Changes of people need approval.', { faults })
}

/** Throws INVALID for an issuer that the operator does not trust. Its grant would have no effect. */
function checkIssuer(issuer: string | undefined, trusted: readonly string[] = []): void {
  if (issuer === undefined || trusted.some((one) => isSameIssuer(one, issuer))) return
  const faults = [{ path: 'issuer', message: `must be one of --job-issuers: ${trusted.join(', ') || 'none is set'}` }]
  throw new FlagsError('INVALID', 'This node does not trust the issuer.', { faults })
}
