/**
 * Compares issuer URLs, ignoring a trailing slash. Auth0 and Authentik have one and others do not, so people often get
 * it wrong.
 */
export function isSameIssuer(a: string | undefined, b: string | undefined): boolean {
  if (a === b) return true
  return a !== undefined && b !== undefined && canonical(a) === canonical(b)
}

/** The host ignores case, and 443 is the port of HTTPS. */
function canonical(issuer: string): string {
  return (URL.canParse(issuer) ? new URL(issuer).href : issuer).replace(/\/$/, '')
}
