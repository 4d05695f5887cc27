import type { FastifyRequest } from 'fastify'
import { FlagsError } from '../../base/errors.ts'

/** Returns the entity tag of a version. */
export function toEtag(version: string): string {
  return `"${version}"`
}

/** Returns a weak entity tag, for responses in several encodings, whose bytes differ (RFC 9110, section 8.8.3.3). */
export function toWeakEtag(version: string): string {
  return `W/"${version}"`
}

/** Caddy and Apache append the encoding to the entity tag of a response that they compress. */
const addedEncoding = /-(?:gzip|zstd|deflate|br)(?="?$)/

/** Returns the version from a header with one entity tag, in the form `"v"`, `W/"v"` or `v`. Returns `*` unchanged. */
export function parseVersionHeader(header: string | undefined, name: string): string | undefined {
  if (header === undefined) return undefined
  const version = /^(?:W\/)?"([^"]*)"$|^([^\s",]+)$/.exec(header.trim())
  if (!version) throw new FlagsError('MALFORMED', `${name} requires a single version, from the ETag of a response.`)
  // `sendRead` adds more.
  return (version[1] ?? version[2])?.replace(addedEncoding, '').split(';')[0]
}

/** True if `If-None-Match` contains this entity tag, by weak comparison (RFC 9110, section 13.1.2). */
export function matchesIfNoneMatch({ headers }: Pick<FastifyRequest, 'headers'>, etag: string): boolean {
  const header = headers['if-none-match']
  if (header === undefined) return false
  const known = stripWeakPrefix(etag)
  return header.split(',').some((text) => {
    const tag = stripWeakPrefix(text.trim())
    return tag === '*' || tag === known || tag.replace(addedEncoding, '') === known
  })
}

/** Removes the prefix of a weak entity tag. */
function stripWeakPrefix(etag: string): string {
  return etag.startsWith('W/') ? etag.slice(2) : etag
}
