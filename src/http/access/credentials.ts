import { authenticatedKeysMax } from '../../base/limits.ts'
import { type Role, roles } from '../../base/roles.ts'
import type { CallerKey } from '../../catalog/access/api-keys.ts'
import type { Caller, Identity } from './authenticator.ts'
import type { Login } from './logins.ts'
import { type RateWindow, RateWindows } from './rate-limit.ts'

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

/** Returns a role's default requests per minute, for keys without their own limit. 0 means unlimited. */
export type DefaultRateLimit = (role: Role) => number

export interface CredentialsDeps {
  /** For keys without a limit of their own. */
  readonly getDefaultRateLimit: DefaultRateLimit
  /** For the admin key. 0 means no limit. */
  readonly adminRateLimitPerMinute: number
}

export const admin: Caller = { id: 'admin', name: 'admin', role: 'admin' }

/** Creates the credentials of verified callers. All secrets of a caller share one rate limit. */
export class Credentials {
  readonly windows = new RateWindows(authenticatedKeysMax)
  readonly #limits: CredentialsDeps

  constructor(limits: CredentialsDeps) {
    this.#limits = limits
  }

  ofAdmin(): Credential {
    return this.#create(admin, this.#limits.adminRateLimitPerMinute, Number.POSITIVE_INFINITY)
  }

  ofKey(key: CallerKey): Credential {
    const expiresAtMs = key.expiresAt === undefined ? Number.POSITIVE_INFINITY : Date.parse(key.expiresAt)
    return this.#create(key, key.rateLimit ?? this.#limits.getDefaultRateLimit(key.role), expiresAtMs)
  }

  /** `key` is the one of the login, and undefined if it was revoked. */
  ofLogin({ keyId, untilMs }: Login, key: CallerKey | undefined): Credential | undefined {
    const credential = keyId === admin.id ? this.ofAdmin() : key && this.ofKey(key)
    return credential && { ...credential, expiresAtMs: Math.min(credential.expiresAtMs, untilMs) }
  }

  ofIdentity({ caller, expiresAtMs, use }: Identity, nowMs: number): Credential {
    if (use !== undefined) this.windows.noteUse(use, nowMs)
    return this.#create(caller, this.#limits.getDefaultRateLimit(caller.role), expiresAtMs)
  }

  #create(caller: Caller, limit: number, expiresAtMs: number): Credential {
    const isConfined = Boolean(caller.namespaces ?? caller.environments)
    const window = this.windows.of(caller.id)
    return { caller, rank: roles.indexOf(caller.role), isConfined, expiresAtMs, limit, window }
  }
}
