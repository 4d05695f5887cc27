import type { IncomingHttpHeaders } from 'node:http'
import { FlagsError } from '../base/errors.ts'
import type { Scope } from '../base/scope.ts'

/** Query parameters as the parser returns them: a repeated name is a list. */
export type Query = Readonly<Record<string, string | readonly string[]>>

/** The header in which OpenFeature providers send the namespace or the environment. */
export function scopeHeader(headers: IncomingHttpHeaders, name: keyof Scope): string | undefined {
  // Literals, because V8 would look up a joined name for each request.
  const value = name === 'namespace' ? headers['flags-namespace'] : headers['flags-environment']
  return typeof value === 'string' ? value : undefined
}

/** Reads a query parameter that may only appear once. Throws MALFORMED if it is repeated. */
export function readSingleParameter(query: Query, name: string): string | undefined {
  const value = query[name]
  if (value === undefined || typeof value === 'string') return value
  throw new FlagsError('MALFORMED', `The parameter ${name} occurs more than once.`, {
    faults: [{ path: `query.${name}`, message: 'occurs more than once' }],
  })
}
