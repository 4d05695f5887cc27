import { pathSegmentCharactersMax } from '../transport/limits.ts'

/** The decoded parameters of a path, with the names that Fastify gives them. */
export type PathParameters = Readonly<Record<string, string>>

/**
 * Returns a function that matches paths with a URL in the syntax of Fastify. A parameter is a whole segment, and a
 * wildcard matches only base64url. The function returns undefined for other paths, and throws for an invalid encoding.
 */
export function pathPattern(url: string): (path: string) => PathParameters | undefined {
  const patterns = url.split('/')
  const parameters = patterns.flatMap((one, index) => (/^[:*]/.test(one) ? { name: one.replace(':', ''), index } : []))
  const start = patterns.slice(0, parameters[0]?.index).join('/')
  return (path) => {
    // Most routes differ here, and do not need the segments.
    if (!path.startsWith(start)) return undefined
    const segments = path.split('/')
    if (segments.length !== patterns.length || !patterns.every((one, i) => fits(one, segments[i] ?? '')))
      return undefined
    return Object.fromEntries(parameters.map(({ name, index }) => [name, decodeURIComponent(segments[index] ?? '')]))
  }
}

function fits(pattern: string, segment: string): boolean {
  if (pattern === '*') return /^[\w=-]+$/.test(segment)
  return pattern.startsWith(':') ? segment !== '' && segment.length <= pathSegmentCharactersMax : segment === pattern
}
