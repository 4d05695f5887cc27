import { FlagsError } from '../../base/errors.ts'
import { keyNameCharactersMax } from '../../base/limits.ts'
import type { JobTokenSettings } from '../../http/transport/limits.ts'
import type { AccessRights } from './access-rights.ts'
import { describeClaims, readClaimValues } from './identity.ts'
import { isSameIssuer } from './same-issuer.ts'
import { hashIdentifier, type Session } from './sessions.ts'
import type { VerifyToken } from './token-verifier.ts'

/** Accepts the tokens that CI systems issue to their jobs, so that jobs need no stored API key. */
export interface JobTokens {
  /** True for tokens of a trusted issuer. Does not verify them. */
  isClaimed(secret: string): boolean
  /** Throws UNAUTHENTICATED, FORBIDDEN without a grant, and PROVIDER_UNAVAILABLE. */
  verify(secret: string): Promise<Session>
}

export function createJobTokens(
  { issuers, audience }: JobTokenSettings,
  { grants, verify }: Pick<AccessRights, 'grants'> & { readonly verify: VerifyToken },
): JobTokens {
  function readIssuer(secret: string): string | undefined {
    const issuer = decodePayload(secret)?.iss
    return typeof issuer === 'string' ? issuers.find((one) => isSameIssuer(one, issuer)) : undefined
  }

  return {
    isClaimed: (secret) => readIssuer(secret) !== undefined,

    async verify(secret) {
      const issuer = readIssuer(secret) ?? ''
      const claims = await verify(secret, issuer, audience)
      const { sub = '', iat = 0, exp = 0 } = claims
      const matching = grants.pickMatchingClaims((claim) => readClaimValues(claims, claim), issuer)
      if (!grants.resolveRights(matching, issuer)) {
        const message = `The job ${sub} has no access yet. An administrator can grant it, with flags-mesh people allow 'sub=${sub}' --issuer ${issuer}. Claims: ${describeClaims(claims)}`
        throw new FlagsError('FORBIDDEN', message)
      }
      const name = sub.replace(/\p{Cc}/gu, ' ').slice(0, keyNameCharactersMax)
      return {
        id: `job:${hashIdentifier(issuer, sub)}`,
        name,
        claims: matching,
        issuer,
        provenMs: iat * 1_000,
        untilMs: exp * 1_000,
      }
    },
  }
}

/** Returns the content of a JSON Web Token, or undefined for other texts. */
function decodePayload(secret: string): { readonly iss?: unknown } | undefined {
  const [, payload, signature, ...more] = secret.startsWith('eyJ') ? secret.split('.') : []
  if (!payload || !signature || more.length > 0) return undefined
  try {
    return JSON.parse(Buffer.from(payload, 'base64url').toString('utf8'))
  } catch {
    return undefined
  }
}
