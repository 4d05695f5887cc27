import { isObject } from '../../base/is-object.ts'
import { keyNameCharactersMax } from '../../base/limits.ts'

type Stated = Readonly<Record<string, unknown>>

/** Claims about the token instead of the person. */
const technical = new Set(
  'iss aud azp exp iat nbf jti nonce auth_time at_hash c_hash s_hash sid acr amr typ'.split(' '),
)
const shownCharactersMax = 500

/**
 * Returns the values of a claim. The path can contain dots, and so can names: Auth0 names claims by URL. Ignores email
 * addresses that the provider has not verified, because users could enter the address of a colleague.
 */
export function readClaimValues(claims: Stated, path: string): readonly string[] {
  if (path === 'email' && String(claims.email_verified) !== 'true') return []
  return [at(claims, path)].flat().flatMap((value) => {
    return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean' ? String(value) : []
  })
}

function at(claims: Stated, path: string): unknown {
  if (Object.hasOwn(claims, path)) return claims[path]
  for (let dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
    const name = path.slice(0, dot)
    const inner = Object.hasOwn(claims, name) ? claims[name] : undefined
    const found = isObject(inner) ? at(inner, path.slice(dot + 1)) : undefined
    if (found !== undefined) return found
  }
  return undefined
}

/** Returns the name of a person for the history: the email address if it is verified. */
export function pickDisplayName(claims: Stated): string {
  const names = [readClaimValues(claims, 'email')[0], claims.preferred_username, claims.name, claims.sub]
  const name = names.find((one) => typeof one === 'string' && one !== '') ?? 'unknown'
  return String(name)
    .replace(/\p{Cc}/gu, ' ')
    .slice(0, keyNameCharactersMax)
}

/** Lists the claims for an error message, so that an administrator can write a grant. */
export function describeClaims(claims: Stated): string {
  const isUnverified = readClaimValues(claims, 'email').length === 0
  const parts = Object.keys(claims)
    .filter((name) => !technical.has(name) && name !== 'email_verified')
    .map(
      (name) => `${name}=${JSON.stringify(claims[name])}${name === 'email' && isUnverified ? ' (not verified)' : ''}`,
    )
  const text = parts.join(', ')
  return text.length > shownCharactersMax ? `${text.slice(0, shownCharactersMax)}…` : text
}
