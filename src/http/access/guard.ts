import type { IncomingHttpHeaders } from 'node:http'
import type { FastifyReply, FastifyRequest, onRequestHookHandler } from 'fastify'
import { FlagsError } from '../../base/errors.ts'
import { nodeTime } from '../../base/node-time.ts'
import { type Role, roles } from '../../base/roles.ts'
import { secretPattern } from '../../catalog/access/api-keys.ts'
import { type KeyHolder, Permissions, sees, unrestricted } from '../../catalog/audit-log/permissions.ts'
import type { Actor, Catalog } from '../../catalog/ports.ts'
import { addWarning } from '../add-warning.ts'
import type { App } from '../types.ts'
import type { Access, RequiredRole } from './access.ts'
import type { Caller, Callers, Credential } from './callers.ts'
import { countRequest } from './rate-limit.ts'
import { confineRequest, implyScope } from './scope.ts'
import { hasRole, selectGrants } from './select-grants.ts'

declare module 'fastify' {
  interface FastifyContextConfig {
    /** The permission that the route requires. */
    access?: Access
  }
  interface FastifyRequest {
    /** The authenticated caller, or null if the node is open. */
    caller: Caller | null
    /** When the caller's key, session or token expires, by the wall clock. Infinity on an open node. */
    accessEndsMs: number
    /** The data that the caller may see. Filters all answers. */
    readonly permissions: Permissions
    /** Checks the caller against the current keys and grants. Null on an open node, and for roles that cannot write. */
    checkAccessAgain: (() => void) | null
  }
}

/**
 * Authenticates and authorizes requests. Every route must declare its required permission and what it reveals in
 * `config.access`, or the node refuses to start. The hook runs before the body is read, so a rejected request is cheap.
 * Without `callers`, the node is open and just warns that it ignores keys. `beforeRejecting` can replace the error for
 * an unknown key with a retryable one, because a starting node may not have received the key yet.
 */
export function guardRoutes(
  app: App,
  callers: Callers | undefined,
  keys: KnownKeys,
  beforeRejecting?: (request: FastifyRequest) => void,
): void {
  app.decorateRequest('caller', null)
  app.decorateRequest('accessEndsMs', Number.POSITIVE_INFINITY)
  app.decorateRequest('checkAccessAgain', null)
  app.decorateRequest('permissions', {
    getter() {
      return getPermissions(this.caller)
    },
  })
  app.addHook('onRoute', (route) => {
    // CORS preflights have no key.
    if (route.method === 'OPTIONS') return
    const access = route.config?.access
    if (!access) throw new Error(`Say who may call ${String(route.method)} ${route.url}: its config needs an access`)
    if (!access.shows)
      throw new Error(`Declare what ${String(route.method)} ${route.url} shows: its access needs shows`)
    if (access.role === 'open') return
    if (!callers) {
      route.onRequest = [ignoringKeys(access, keys), ...[route.onRequest ?? []].flat()]
      return
    }
    const check = admission(callers, access, access.role)
    const admit: Admit = (request, reply) => {
      try {
        check(request, reply)
      } catch (error) {
        if (request.caller === null && readSecret(request) !== undefined) beforeRejecting?.(request)
        throw error
      }
    }
    const hook: onRequestHookHandler = (request, reply, done) => {
      const verified = callers.verifyJob(readSecret(request) ?? '', nodeTime.wallMs(), request)
      if (verified) {
        verified.then(() => admit(request, reply)).then(() => done(), done)
        return
      }
      admit(request, reply)
      done()
    }
    route.onRequest = [hook, ...[route.onRequest ?? []].flat()]
  })
}

export const ignoresKeys =
  'this node has no admin key, so it accepts every request and ignores API keys: start the nodes with FLAGS_ADMIN_KEY'

type KnownKeys = Pick<Catalog['keys'], 'authenticate' | 'find'>

function ignoringKeys(access: Access, keys: KnownKeys): onRequestHookHandler {
  return (request, reply, done) => {
    const secret = readSecret(request)
    const id = access.takesKeyId && readKeyId(request)
    const nowMs = nodeTime.wallMs()
    // Like the fast path, this recognizes only secrets with an id.
    const known = secret !== undefined && secretPattern.test(secret) ? keys.authenticate(secret, nowMs) : undefined
    const key = secret === undefined ? id && keys.find(id, nowMs)?.key : known
    if (secret !== undefined || key) addWarning(reply, ignoresKeys)
    if (key) implyScope(request, access, key)
    done()
  }
}

const views = new WeakMap<KeyHolder, Permissions>()

/** Returns the caller's permissions, which all requests with that key share. An open node allows everything. */
export function getPermissions(holder: KeyHolder | null): Permissions {
  if (holder === null) return unrestricted
  let permissions = views.get(holder)
  if (!permissions) {
    permissions = new Permissions(holder)
    views.set(holder, permissions)
  }
  return permissions
}

type Admit = (request: FastifyRequest, reply: FastifyReply) => void

function isAllowedDryRun({ query }: FastifyRequest, { dryRunRole }: Access, { rank }: Credential): boolean {
  // Validation turns the text into a boolean before the second check.
  const { dryRun } = query as { readonly dryRun?: unknown }
  return dryRunRole !== undefined && (dryRun === 'true' || dryRun === true) && rank >= roles.indexOf(dryRunRole)
}

/** Returns a function that throws UNAUTHENTICATED, RATE_LIMITED or FORBIDDEN. */
function admission(callers: Callers, access: Access, role: Exclude<RequiredRole, 'open'>): Admit {
  const rank = roles.indexOf(role)
  const canWrite = rank >= roles.indexOf('write')

  function authorize(request: FastifyRequest, credential: Credential): void {
    const caller = selectGrants(request, access, credential.caller)
    request.caller = caller
    if (credential.rank < rank && !isAllowedDryRun(request, access, credential)) {
      throw lacksRole(caller, role, 'This request')
    }
    if (!sees(caller, access.shows)) {
      throw new FlagsError(
        'FORBIDDEN',
        'Browser keys cannot read user ids, because all visitors of the page can read the key. Use a server key.',
      )
    }
    confineRequest(request, access, caller)
  }

  return (request, reply) => {
    const nowMs = nodeTime.wallMs()
    const credential = authenticate(request, access, callers, nowMs)
    const { caller, limit } = credential
    request.caller = caller
    request.accessEndsMs = credential.expiresAtMs
    if (limit > 0) countRequest(credential.window, limit, nowMs, reply)
    else credential.window.use(nowMs)
    authorize(request, credential)
    if (!canWrite) return
    request.checkAccessAgain = () => {
      const current = authenticate(request, access, callers, nowMs)
      if (current !== credential) authorize(request, current)
    }
  }
}

/**
 * Accepts a key. Also accepts a token or the id of a browser key if the route allows it. Throws UNAUTHENTICATED or
 * RATE_LIMITED.
 */
function authenticate(
  request: FastifyRequest,
  { takesToken, takesKeyId }: Access,
  callers: Callers,
  nowMs: number,
): Credential {
  const secret = readSecret(request)
  if (secret !== undefined) return callers.authenticate(secret, nowMs, request)
  const token = takesToken && (request.query as { readonly token?: unknown }).token
  if (typeof token === 'string') return callers.authenticateToken(token, nowMs)
  const id = takesKeyId && readKeyId(request)
  if (id) return callers.authenticatePage(id, nowMs)
  throw new FlagsError('UNAUTHENTICATED', 'Send an API key, as X-API-Key: KEY or Authorization: Bearer KEY.')
}

/**
 * Returns the credential of a key that was accepted before, if it may call the route. Returns undefined if only the
 * full check can decide. Does not check the scope.
 */
export function findCachedCredential(
  callers: Pick<Callers, 'recall' | 'recallPage'>,
  { headers, keyId }: { readonly headers: IncomingHttpHeaders; readonly keyId?: string | undefined },
  { role, shows }: Access,
  nowMs: number,
): Credential | undefined {
  const secret = readSecret({ headers })
  const credential = secret === undefined ? keyId && callers.recallPage(keyId, nowMs) : callers.recall(secret, nowMs)
  if (!credential || credential.rank < roles.indexOf(role as Role)) return undefined
  return sees(credential.caller, shows) ? credential : undefined
}

/** Reads a browser key's ID from the URL, on routes with `takesKeyId`. */
export function readKeyId({ params, query }: Pick<FastifyRequest, 'params' | 'query'>): string | undefined {
  const id = (params as { readonly id?: string }).id ?? (query as { readonly auth?: unknown }).auth
  return typeof id === 'string' ? id : undefined
}

/** Returns the API key from the headers. */
export function readSecret({ headers }: { readonly headers: IncomingHttpHeaders }): string | undefined {
  const key = headers['x-api-key']
  if (typeof key === 'string') return key
  const { authorization } = headers
  return authorization === undefined ? undefined : parseAuthorization(authorization.trim())
}

/** Accepts `Bearer KEY`. Unleash's SDKs send only the key, and LaunchDarkly's SDK for iOS sends `api_key KEY`. */
function parseAuthorization(authorization: string): string | undefined {
  const key = authorization.replace(/^(?:bearer|api_key) \s*/i, '')
  return /\s/.test(key) ? undefined : key
}

/**
 * Restricts an option of a route to a higher role than the route itself. Throws FORBIDDEN. Allows everything on an open
 * node.
 */
export function requireRole({ caller }: Pick<FastifyRequest, 'caller'>, role: Role, what: string): void {
  if (caller === null || hasRole(caller, role)) return
  throw lacksRole(caller, role, what)
}

function lacksRole(caller: Caller, role: Role, what: string): FlagsError {
  const actual = caller.grants ? 'None of your grants has it here' : `The key has the role ${caller.role}`
  return new FlagsError('FORBIDDEN', `${what} requires the role ${role}. ${actual}.`)
}

/** Returns the author of a change for the history. */
export function identifyActor(request: FastifyRequest): Actor {
  const { id, name } = request.caller ?? { id: 'anonymous', name: 'anonymous' }
  return { id, name, from: request.ip }
}
