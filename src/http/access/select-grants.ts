import type { FastifyRequest } from 'fastify'
import type { Confinement } from '../../base/confinement.ts'
import { coverScope, focusScopes, includesAll, spanScopes } from '../../base/confinement.ts'
import type { Role } from '../../base/roles.ts'
import { roles } from '../../base/roles.ts'
import { Permissions } from '../../catalog/audit-log/permissions.ts'
import type { Query } from '../query.ts'
import { readSingleParameter, scopeHeader } from '../query.ts'
import type { Access } from './access.ts'
import { identifying } from './access.ts'
import type { Caller, GrantedRights } from './authenticator.ts'
import { findImpliedName } from './scope.ts'

/**
 * Narrows a caller with several grants to those that have the required role, so that the rest of the API can treat it
 * like an API key. If no grant allows the request, the caller is returned unchanged and the usual checks reject it.
 */
export function selectGrants(request: FastifyRequest, access: Access, caller: Caller): Caller {
  const { grants } = caller
  if (!grants || access === identifying) return caller
  const query = request.query as Record<string, string | boolean | undefined>
  const findNamed = (name: 'namespace' | 'environment') =>
    access[name] === 'none' || access[name] === 'whole'
      ? undefined
      : (readSingleParameter(query as Query, name) ??
        (access[name] === 'header' ? scopeHeader(request.headers, name) : undefined))
  const findMeant = (name: 'namespace' | 'environment', implied: string) =>
    findNamed(name) ?? (access[name] === 'default' || access[name] === 'header' ? implied : undefined)
  // The strongest grant supplies the defaults, so a team member needs no `-n`.
  const namespace = findMeant('namespace', findImpliedName(caller.namespaces))
  const meant = { namespace, environment: findMeant('environment', implyEnvironment(caller, namespace)) }
  const allows = (grant: GrantedRights, name: 'namespace' | 'environment') =>
    access[name] === 'whole'
      ? !grant[`${name}s`]
      : meant[name] === undefined || includesAll(grant[`${name}s`], [meant[name]])

  for (const role of listUsefulRoles(access, query)) {
    const eligible = grants.filter((grant) => hasRole(grant, role) && allows(grant, 'environment'))
    const matching = eligible.filter((grant) => allows(grant, 'namespace'))
    if (matching.length === 0) continue
    // A pipeline keeps skipping approvals in its own namespace when it gets an ordinary grant elsewhere.
    const isReviewed =
      hasRole({ role }, 'write') && meant.namespace !== undefined && matching.every(({ reviewed }) => reviewed)
    for (const name of ['namespace', 'environment'] as const) if (meant[name] !== undefined) query[name] = meant[name]
    return {
      ...caller,
      ...combineGrants(isReviewed ? eligible.filter(({ reviewed }) => reviewed) : eligible, meant.namespace),
    }
  }
  return caller
}

/** Falls back to the grants of a namespace if they do not allow the strongest grant's environment. */
function implyEnvironment({ environments, grants = [] }: Caller, namespace: string | undefined): string {
  const preferred = findImpliedName(environments)
  const allowed = namespace === undefined ? undefined : focusScopes(grants, namespace).environments
  return includesAll(allowed, [preferred]) ? preferred : findImpliedName(allowed)
}

/** Returns the roles with which a request can succeed, the preferred one first. */
function listUsefulRoles({ role, dryRunRole }: Access, query: Readonly<Record<string, unknown>>): readonly Role[] {
  // Explanations and exports need more than their routes do.
  if (role === 'evaluate' || role === 'open') return ['read', 'evaluate']
  if (String(query.emergency) === 'true') return ['admin']
  return [(String(query.dryRun) === 'true' && dryRunRole) || role]
}

/** Returns the scope of all grants, with the highest role that holds throughout it. */
function combineGrants(grants: readonly GrantedRights[], namespace?: string) {
  const scope = namespace === undefined ? spanScopes(grants) : focusScopes(grants, namespace)
  const scopes = namespace === undefined && !grants.every((grant) => coverScope([scope], grant)) ? grants : undefined
  const holds = (has: (grant: GrantedRights) => unknown) =>
    (scopes ?? [scope]).every((part) => coverScope(grants.filter(has), part))
  const role = roles.findLast((candidate) => holds((grant) => hasRole(grant, candidate))) ?? 'evaluate'
  return { ...scope, scopes, role, reviewed: holds(({ reviewed }) => reviewed) }
}

/** Returns where a caller has at least this role, or undefined if nowhere. */
export function permissionsWithRole(
  rights: Pick<Caller, 'role' | 'grants'> & Confinement,
  role: Role,
): Permissions | undefined {
  const grants = (rights.grants ?? [rights]).filter((grant) => hasRole(grant, role))
  return grants.length > 0 ? new Permissions(combineGrants(grants)) : undefined
}

/** Returns all that a caller with several grants can read, which can be more than a write request covers. */
export function findReadPermissions({ caller }: Pick<FastifyRequest, 'caller'>): Permissions | undefined {
  return caller?.grants && permissionsWithRole(caller, 'read')
}

export function hasRole(holder: { readonly role: Role }, role: Role): boolean {
  return roles.indexOf(holder.role) >= roles.indexOf(role)
}
