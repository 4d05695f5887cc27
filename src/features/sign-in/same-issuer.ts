/**
 * True for two texts that name the same issuer of tokens. People add or omit its final slash, which Auth0 and Authentik
 * have and others have not.
 */
export function isSameIssuer(a: string | undefined, b: string | undefined): boolean {
  if (a === b) return true
  return a !== undefined && b !== undefined && canonical(a) === canonical(b)
}

/** The host ignores case, and 443 is the port of HTTPS. */
function canonical(issuer: string): string {
  return (URL.canParse(issuer) ? new URL(issuer).href : issuer).replace(/\/$/, '')
}
