import { isDeepStrictEqual } from 'node:util'
import { authenticatedKeysMax } from '../../base/limits.ts'
import { type Role, roles } from '../../base/roles.ts'
import type { CallerKey } from '../../catalog/access/api-keys.ts'
import { personPrefix } from '../../catalog/audit-log/log-entry.ts'
import type { Confinement } from '../../catalog/ports.ts'
import type { Rights } from '../../features/sign-in/grants.ts'
import { clockDifferenceMs, type Session, type Sessions } from '../../features/sign-in/sessions.ts'
import type { Login } from './logins.ts'
import { type RateWindow, RateWindows } from './rate-limit.ts'

/** The holder of an API key, a signed-in person or a CI job. */
export interface Caller extends Confinement {
  readonly id: string
  readonly name: string
  readonly role: Role
  /** The key is part of a web page, so every visitor can read it. */
  readonly browser?: boolean
  /** The request has a stream token (stream-tokens.ts) instead of the key. */
  readonly byToken?: true
  /** Requests per minute. 0 means no limit. Absent if the setting applies. */
  readonly rateLimit?: number
  /** True if the changes of the key need no approval. */
  readonly reviewed?: boolean
  /** RFC 3339. Absent if the key does not expire. */
  readonly expiresAt?: string
  /** Set for people and CI jobs. */
  readonly session?: Session
}

/** A verified key with its usage. */
export interface Credential {
  readonly caller: Caller
  /** The role as a number: a higher one includes the lower. */
  readonly rank: number
  readonly isConfined: boolean
  /** Wall clock. */
  readonly expiresAtMs: number
  /** Requests per minute. 0 means no limit. */
  readonly limit: number
  readonly window: RateWindow
}

/** Returns the requests per minute for keys without a limit of their own, by role. 0 means no limit. */
export type RateLimitOf = (role: Role) => number

export interface CredentialsParts {
  /** For keys without a limit of their own. */
  readonly rateLimitOf: RateLimitOf
  /** For the admin key. 0 means no limit. */
  readonly adminRateLimitPerMinute: number
  /** Undefined if people cannot sign in. */
  readonly sessions?: Sessions | undefined
}

export const admin: Caller = { id: 'admin', name: 'admin', role: 'admin' }

/** Creates the credentials of verified callers. All secrets of a caller share one rate limit. */
export class Credentials {
  readonly windows = new RateWindows(authenticatedKeysMax)
  readonly #limits: Omit<CredentialsParts, 'sessions'>
  readonly #sessions: Sessions | undefined

  constructor({ sessions, ...limits }: CredentialsParts) {
    this.#limits = limits
    this.#sessions = sessions
  }

  ofAdmin(): Credential {
    return this.#create(admin, this.#limits.adminRateLimitPerMinute, Number.POSITIVE_INFINITY)
  }

  ofKey(key: CallerKey): Credential {
    const expiresAtMs = key.expiresAt === undefined ? Number.POSITIVE_INFINITY : Date.parse(key.expiresAt)
    return this.#create(key, key.rateLimit ?? this.#limits.rateLimitOf(key.role), expiresAtMs)
  }

  /** `key` is the one of the login, and undefined if it was revoked. */
  ofLogin({ keyId, untilMs }: Login, key: CallerKey | undefined): Credential | undefined {
    const credential = keyId === admin.id ? this.ofAdmin() : key && this.ofKey(key)
    return credential && { ...credential, expiresAtMs: Math.min(credential.expiresAtMs, untilMs) }
  }

  /** Returns undefined if the session has ended or its rights were removed. */
  ofSession(session: Session, nowMs: number): Credential | undefined {
    const rights = this.#sessions?.rightsOf(session, nowMs)
    if (!rights) return undefined
    if (session.issuer === undefined)
      this.windows.noteUse(`${session.id} ${this.#sessions?.grantOf(session)} ${session.name}`, nowMs)
    const limit = this.#limits.rateLimitOf(rights.role)
    return this.#create(callerOf(session, rights), limit, session.untilMs + clockDifferenceMs)
  }

  /** True while the caller has a session with the same rights. */
  isSessionInForce(caller: Caller, nowMs: number): boolean {
    const { session } = caller
    const rights = session && this.#sessions?.rightsOf(session, nowMs)
    return session !== undefined && rights !== undefined && isDeepStrictEqual(callerOf(session, rights), caller)
  }

  #create(caller: Caller, limit: number, expiresAtMs: number): Credential {
    const isConfined = Boolean(caller.namespaces ?? caller.environments)
    const window = this.windows.of(caller.id)
    return { caller, rank: roles.indexOf(caller.role), isConfined, expiresAtMs, limit, window }
  }
}

/** A person in the uses of keys, which tell all nodes who has signed in. */
export interface PersonUse {
  readonly id: string
  readonly name: string
  /** The id of the grant that decided the role. */
  readonly grant: string
}

/** Returns the person of a use, or undefined for the use of a key. */
export function personIn(use: string): PersonUse | undefined {
  const [id = '', grant, ...name] = use.split(' ')
  return id.startsWith(personPrefix) && grant !== undefined ? { id, grant, name: name.join(' ') } : undefined
}

function callerOf(session: Session, rights: Rights): Caller {
  const { id, name, issuer, untilMs } = session
  const caller = { id, name, ...rights, session }
  // Keys that a person creates may outlive the session, and those of a job may not.
  return issuer === undefined ? caller : { ...caller, expiresAt: new Date(untilMs).toISOString() }
}
