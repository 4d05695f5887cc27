import type { Confinement } from '../../base/confinement.ts'
import type { Role } from '../../base/roles.ts'
import type { KeyHolder } from '../../catalog/audit-log/permissions.ts'

/** What one grant allows. */
export interface GrantedRights extends Confinement {
  readonly role: Role
  readonly reviewed?: true | undefined
}

/** The holder of an API key, a signed-in person or a CI job. */
export interface Caller extends Confinement, Pick<KeyHolder, 'scopes'> {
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
  /** Set if several grants match. See `select-grants.ts`. */
  readonly grants?: readonly GrantedRights[] | undefined
  /** Set for callers of an `Authenticator`, which alone reads it. Worker threads receive a copy. */
  readonly session?: object
}

/** A verified caller without an API key. */
export interface Identity {
  readonly caller: Caller
  /** Wall clock. */
  readonly expiresAtMs: number
  /** An entry for the uses of keys, which all nodes share. */
  readonly use?: string
}

/**
 * Verifies secrets other than API keys. The node caches each identity until it expires or `catalog.keys.notifyChange`
 * is called.
 */
export interface Authenticator {
  /** Returns undefined for secrets of another kind. Throws UNAUTHENTICATED if the secret has expired. */
  read(secret: string, nowMs: number): Identity | undefined
  /** True for secrets that only `verify` can check. */
  needsIssuer(secret: string): boolean
  /** Checks a secret with the help of its issuer. Throws UNAUTHENTICATED, FORBIDDEN and PROVIDER_UNAVAILABLE. */
  verify(secret: string, nowMs: number): Promise<Identity | undefined>
  /** True while an accepted caller has the same rights. */
  isInForce(caller: Caller, nowMs: number): boolean
}
