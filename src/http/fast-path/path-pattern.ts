import { pathSegmentCharactersMax } from '../transport/limits.ts'

/** The decoded parameters of a path, with the names that Fastify gives them. */
export type PathParameters = Readonly<Record<string, string>>

/**
 * Returns a function that matches paths with a URL in the syntax of Fastify. A parameter is a whole segment, and a
 * wildcard matches only base64url. The function returns undefined for other paths, and throws for an invalid encoding.
 */
export function pathPattern(url: string): (path: string) => PathParameters | undefined {
  const segments = url.split('/')
  const names = segments.filter((one) => /^[:*]/.test(one)).map((one) => one.replace(':', ''))
  const pattern = new RegExp(`^${segments.map(patternOf).join('/')}$`)
  return (path) => {
    const values = pattern.exec(path)?.slice(1)
    return values && Object.fromEntries(values.map((value, i) => [names[i], decodeURIComponent(value)]))
  }
}

function patternOf(segment: string): string {
  if (segment === '*') return '([\\w=-]+)'
  return segment.startsWith(':') ? `([^/]{1,${pathSegmentCharactersMax}})` : segment.replaceAll('.', '\\.')
}
