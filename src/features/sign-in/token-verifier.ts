import type { JWTPayload, JWTVerifyGetKey } from 'jose'
import { FlagsError } from '../../base/errors.ts'
import { discover, explainFailure, issuerTimeoutMs } from './discover.ts'
import { clockDifferenceMs } from './sessions.ts'

/**
 * Verifies a signed token: its signature, issuer, audience and expiry. Throws UNAUTHENTICATED, and PROVIDER_UNAVAILABLE
 * if the keys of the issuer cannot be read.
 */
export type VerifyToken = (token: string, issuer: string, audience: string) => Promise<JWTPayload>

/** What a configuration states about the tokens of an issuer. */
interface PublishedKeys {
  /** As tokens contain it. The operator may have omitted the final slash. */
  readonly issuer: string
  readonly read: JWTVerifyGetKey
}

/** Reads the keys of each issuer on first use, and again when a token names an unknown one. */
export function createTokenVerifier(): VerifyToken {
  const published = new Map<string, PublishedKeys>()

  async function loadKeys(issuer: string): Promise<PublishedKeys> {
    const known = published.get(issuer)
    if (known) return known
    const [client, { createRemoteJWKSet }] = await Promise.all([import('openid-client'), import('jose')])
    const config = await discover(client, { issuer, clientId: 'flags-mesh', authentication: client.None() })
    const { issuer: stated, jwks_uri: url = '' } = config.serverMetadata()
    const keys = { issuer: stated, read: createRemoteJWKSet(new URL(url), { timeoutDuration: issuerTimeoutMs }) }
    published.set(issuer, keys)
    return keys
  }

  return async (token, issuer, audience) => {
    const { errors, jwtVerify } = await import('jose')
    const unavailable = (error: Error) => {
      // The keys may have a new address.
      published.delete(issuer)
      const message = `The keys of ${issuer} cannot be read: ${explainFailure(error)}. Try again.`
      return new FlagsError('PROVIDER_UNAVAILABLE', message, { retryAfterSeconds: 5 })
    }
    const keys = await loadKeys(issuer).catch((error: Error) => {
      throw unavailable(error)
    })
    const clockTolerance = clockDifferenceMs / 1_000
    try {
      const checks = { issuer: keys.issuer, audience, clockTolerance, requiredClaims: ['exp', 'iat'] }
      return (await jwtVerify(token, keys.read, checks)).payload
    } catch (error) {
      const isInvalid = error instanceof errors.JOSEError && !(error instanceof errors.JWKSTimeout)
      if (!isInvalid || error.code === 'ERR_JOSE_GENERIC') throw unavailable(error as Error)
      throw new FlagsError('UNAUTHENTICATED', `The token is not valid here: ${error.message}.`)
    }
  }
}
