import type { IncomingHttpHeaders } from 'node:http'
import type { FastifyRequest } from 'fastify'
import type { Confinement } from '../../base/confinement.ts'
import { FlagsError } from '../../base/errors.ts'
import type { Scope } from '../../base/scope.ts'
import type { KeyHolder } from '../../catalog/audit-log/permissions.ts'
import { type Query, readSingleParameter, scopeHeader } from '../query.ts'
import type { Access, ScopeSource } from './access.ts'

interface ScopeSources {
  /** For routes that also read the headers of OpenFeature providers and Unleash SDKs. */
  readonly headers?: IncomingHttpHeaders | undefined
  /** The restrictions of the key. If it allows only one value, this is the default. */
  readonly key?: Confinement | undefined
}

/**
 * Returns the requested namespace and environment. Throws MALFORMED if a value is repeated or empty, since an empty one
 * points to an unset variable in the client.
 */
export function resolveScope(query: Query, { headers = {}, key = {} }: ScopeSources = {}): Scope {
  const part = (name: keyof Scope, allowed: readonly string[] | undefined) => {
    const value = readSingleParameter(query, name) ?? scopeHeader(headers, name) ?? findImpliedName(allowed)
    if (value) return value
    throw new FlagsError('MALFORMED', `The ${name} is empty. Set it, or omit it for "default".`, {
      faults: [{ path: `query.${name}`, message: 'is empty' }],
    })
  }
  return { namespace: part('namespace', key.namespaces), environment: part('environment', key.environments) }
}

/**
 * Returns the namespace or environment to use when a request names none. `allowed` lists those that its key permits.
 */
export function findImpliedName(allowed: readonly string[] | undefined): string {
  return allowed?.length === 1 ? (allowed[0] as string) : 'default'
}

/** Returns a request's scope, on routes that also accept it in headers. */
export function resolveRequestScope({ query, headers }: FastifyRequest): Scope {
  return resolveScope(query as Query, { headers })
}

/**
 * Restricts a request to the namespaces and environments of its key, before anything but the URL is parsed. Adds a
 * missing parameter if the key allows only one value. Throws FORBIDDEN, or MALFORMED for a repeated parameter.
 */
export function confineRequest(
  request: FastifyRequest,
  access: Access,
  { namespaces, environments, scopes }: Confinement & Pick<KeyHolder, 'scopes'>,
): void {
  if (namespaces) limit(request, 'namespace', access.namespace, namespaces)
  // With `scopes`, each namespace has its own environments, and the response is filtered by them.
  if (environments && !(scopes && access.environment === 'all'))
    limit(request, 'environment', access.environment, environments)
}

/**
 * Fills in missing parameters like `confineRequest`, but never rejects. A node without an admin key accepts every
 * request, and this gives applications the same values there as on nodes that check keys.
 */
export function implyScope(request: FastifyRequest, access: Access, key: Confinement): void {
  const query = request.query as Record<string, Query[string]>
  for (const name of ['namespace', 'environment'] as const) {
    const [reach, [only, ...others] = []] = [access[name], key[`${name}s`]]
    if (!only || others.length > 0 || reach === 'none' || reach === 'whole' || query[name] !== undefined) continue
    if (reach !== 'header' || scopeHeader(request.headers, name) === undefined) query[name] = only
  }
}

function limit(
  request: FastifyRequest,
  name: 'namespace' | 'environment',
  reach: ScopeSource,
  allowed: readonly string[],
): void {
  if (reach === 'none') return
  if (reach === 'whole') throw outside(request, `This request reads every ${name}`, name, allowed)
  const query = request.query as Record<string, Query[string]>
  // A shortcut for ordinary evaluations, where the code below would take half of the time of the key check. A missing
  // parameter means `default`.
  if (reach === 'default' && allowed[0] === 'default' && query[name] === undefined) return
  const named =
    readSingleParameter(query, name) ?? (reach === 'header' ? scopeHeader(request.headers, name) : undefined)
  if (named === undefined && reach === 'all' && allowed.length > 1) return
  const meant = named ?? findImpliedName(allowed)
  const next = named === undefined ? ` Set \`${name}\` to one of them.` : ''
  if (!allowed.includes(meant)) throw outside(request, `The request is for the ${name} ${meant}`, name, allowed, next)
  // The route then uses the value that was checked, not a default of its own.
  if (query[name] !== meant) query[name] = meant
}

function outside(
  { caller }: FastifyRequest,
  what: string,
  name: string,
  allowed: readonly string[],
  next = '',
): FlagsError {
  if (caller?.grants)
    return new FlagsError(
      'FORBIDDEN',
      `${what}, but none of your grants has the role, namespace and environment for it.`,
    )
  return new FlagsError('FORBIDDEN', `${what}, but the key is restricted to the ${name} ${allowed.join(', ')}.${next}`)
}
