const prefix = '/api/v1'

/**
 * Removes the API prefix, because every path is also valid with it. This is cheaper than registering each route twice,
 * which took a fifth of the startup time.
 */
export function withoutPrefix(url: string): string {
  // A request line can have an absolute URL (RFC 9112, section 3.2.2).
  const path = url.startsWith('/') ? url : url.replace(/^https?:\/\/[^/?#]+(?=\/)/i, '')
  return path.startsWith(`${prefix}/`) ? path.slice(prefix.length) : path
}
