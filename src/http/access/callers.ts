import { createHash, scryptSync, timingSafeEqual } from 'node:crypto'
import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import { FlagsError } from '../../base/errors.ts'
import { authenticatedKeysMax } from '../../base/limits.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { Authenticator, Caller } from './authenticator.ts'
import { admin, type Credential, Credentials, type CredentialsDeps } from './credentials.ts'
import { FailedAuthentications } from './failed-authentications.ts'
import type { Logins } from './logins.ts'
import type { RateWindows } from './rate-limit.ts'
import {
  computeExpiryHour,
  computeExpiryMs,
  isValidStreamToken,
  makeStreamToken,
  readStreamToken,
  type StreamToken,
} from './stream-tokens.ts'

export type { Caller } from './authenticator.ts'
export type { Credential, DefaultRateLimit } from './credentials.ts'

/** Verifies API keys, sessions and stream tokens. */
export interface Callers {
  /**
   * Returns the credential of a secret. Throws UNAUTHENTICATED for an unknown one, and RATE_LIMITED to an address that
   * keeps guessing. Valid secrets always pass. Reads the address from `from` only after a failure, because determining
   * it costs more than everything else.
   */
  authenticate(secret: string, nowMs: number, from: { readonly ip: string }): Credential
  /**
   * Verifies the token of a CI job, which takes a request to its issuer. `authenticate` then accepts it. Returns
   * undefined for all other secrets.
   */
  verifyJob(secret: string, nowMs: number, from: { readonly ip: string }): Promise<void> | undefined
  /**
   * Returns the credential of a secret that was accepted before. Returns undefined if only `authenticate` can decide.
   */
  recall(secret: string, nowMs: number): Credential | undefined
  /** True while the key of an accepted caller is valid. */
  isInForce(caller: Caller, nowMs: number): boolean
  readonly logins: Logins
  /** Requests and last use of each key on this node, by key id. */
  readonly uses: Pick<RateWindows, 'lastUses' | 'noteUse' | 'of'>
  /**
   * Returns a token that opens event streams for the caller on every node, for one to two hours. Returns undefined if
   * the key was deleted.
   */
  streamToken(caller: Caller, nowMs: number): string | undefined
  /** Returns the credential of the key that the token belongs to. Throws UNAUTHENTICATED. */
  authenticateToken(token: string, nowMs: number): Credential
  /** Returns the credential of a browser key by its id. Throws UNAUTHENTICATED for all others. */
  authenticatePage(id: string, nowMs: number): Credential
  /** Does the same, but returns undefined for all others. */
  recallPage(id: string, nowMs: number): Credential | undefined
}

export interface CallersDeps extends CredentialsDeps {
  readonly adminKey: string
  readonly keys: Pick<Catalog['keys'], 'authenticate' | 'find' | 'onChange'>
  readonly logins: Logins
  /** Undefined if all callers need an API key. */
  readonly authenticator?: Authenticator | undefined
}

/**
 * Verifies the configured admin key and the replicated keys. Hashing costs more than an evaluation, so each secret is
 * hashed once and cached until any key changes. The Map lookup is not constant-time, but it only compares bytes with
 * entries that have the same hash. That hash is seeded per process, so timing reveals nothing about a guess.
 */
export function createCallers(deps: CallersDeps): Callers {
  const { adminKey, keys, authenticator, logins } = deps
  const known = new BoundedCache<string, Credential>(authenticatedKeysMax)
  const guesses = new FailedAuthentications()
  const credentials = new Credentials(deps)
  const adminHash = sha256(adminKey)
  const signingKeyOf = createSigningKeys(deps)
  /** The last stream token of each key. Every response with all flags contains one, and signing takes 4 µs. */
  const tokens = new BoundedCache<string, { readonly hour: number; readonly token: string }>(authenticatedKeysMax)
  keys.onChange(() => {
    known.clear()
    tokens.clear()
    guesses.forget()
  })

  function check(secret: string, nowMs: number): Credential | undefined {
    const key = keys.authenticate(secret, nowMs)
    if (key) return credentials.ofKey(key)
    if (timingSafeEqual(sha256(secret), adminHash)) return credentials.ofAdmin()
    const login = logins.read(secret, nowMs)
    if (login) return credentials.ofLogin(login, keys.find(login.keyId, nowMs)?.key)
    const identity = authenticator?.read(secret, nowMs)
    return identity && credentials.ofIdentity(identity, nowMs)
  }

  function remember(secret: string, credential: Credential): Credential {
    known.set(secret, credential)
    return credential
  }

  function recall(secret: string, nowMs: number): Credential | undefined {
    const existing = known.get(secret)
    return existing && nowMs < existing.expiresAtMs ? existing : undefined
  }

  function recallPage(id: string, nowMs: number): Credential | undefined {
    const key = keys.find(id, nowMs)?.key
    return key?.browser ? credentials.ofKey(key) : undefined
  }

  return {
    recall,
    recallPage,
    logins,
    uses: credentials.windows,

    isInForce: (caller, nowMs) =>
      caller.id === admin.id ||
      keys.find(caller.id, nowMs) !== undefined ||
      authenticator?.isInForce(caller, nowMs) === true,

    streamToken({ id }, nowMs) {
      const signingKey = signingKeyOf(id, nowMs)
      if (!signingKey) return undefined
      const last = tokens.get(id)
      const hour = computeExpiryHour(nowMs)
      if (last?.hour === hour) return last.token
      const token = makeStreamToken(id, signingKey, nowMs)
      tokens.set(id, { hour, token })
      return token
    },

    authenticateToken(text, nowMs) {
      const token = readStreamToken(text)
      const signingKey = token && signingKeyOf(token.keyId, nowMs)
      if (!signingKey || !isValidStreamToken(token, signingKey, nowMs)) throw endedToken()
      const existing = keys.find(token.keyId, nowMs)
      return byToken(existing ? credentials.ofKey(existing.key) : credentials.ofAdmin(), token)
    },

    authenticatePage(id, nowMs) {
      const credential = recallPage(id, nowMs)
      if (!credential) throw unknownKey()
      return credential
    },

    authenticate(secret, nowMs, from) {
      const existing = recall(secret, nowMs)
      if (existing) return existing
      if (guesses.has(secret)) throw unknownKey()
      // Before the limit. Otherwise wrong keys from clients behind the same proxy could lock out the admin.
      const credential = check(secret, nowMs)
      if (credential) return remember(secret, credential)
      guesses.add(secret, nowMs, from)
      throw unknownKey()
    },

    verifyJob(secret, nowMs, from) {
      if (!authenticator?.needsIssuer(secret) || recall(secret, nowMs)) return undefined
      guesses.check(nowMs, from)
      const verified = authenticator.verify(secret, nowMs).then((identity) => {
        if (identity) remember(secret, credentials.ofIdentity(identity, nowMs))
      })
      return verified.catch((error) => {
        if (error.code === 'UNAUTHENTICATED') guesses.add(secret, nowMs, from)
        throw error
      })
    },
  }
}

/** Returns a function that finds the key for the stream tokens of a caller. */
function createSigningKeys({ adminKey, keys }: Pick<CallersDeps, 'adminKey' | 'keys'>) {
  /** Derived slowly: people can choose the admin key, and a token must not allow offline guesses at it. */
  let adminSigningKey: Buffer | undefined
  return (id: string, nowMs: number): string | Buffer | undefined => {
    if (id !== admin.id) return keys.find(id, nowMs)?.hash
    adminSigningKey ??= scryptSync(adminKey, 'flags-mesh stream tokens', 32)
    return adminSigningKey
  }
}

function byToken(credential: Credential, token: StreamToken): Credential {
  const expiresAtMs = Math.min(credential.expiresAtMs, computeExpiryMs(token))
  return { ...credential, expiresAtMs, caller: { ...credential.caller, byToken: true } }
}

function endedToken(): FlagsError {
  const message = 'The token is invalid or expired. Evaluate again to get a new stream URL.'
  return new FlagsError('UNAUTHENTICATED', message)
}

function unknownKey(): FlagsError {
  return new FlagsError(
    'UNAUTHENTICATED',
    'The API key is unknown, expired or revoked. Ask an administrator for a new one.',
  )
}

/** Hashes both sides of a comparison to the same length. */
function sha256(text: string): Buffer {
  return createHash('sha256').update(text).digest()
}
