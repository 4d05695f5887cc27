/** A token of a query with its position. */
export interface Token {
  readonly kind: 'word' | 'operator' | 'text' | 'version' | 'fraction' | 'whole' | 'punctuation'
  readonly text: string
  readonly at: number
}

/** A syntax error in a query, as a sentence. */
export class QueryError extends Error {}

/** The order matters: a version starts like a fraction, and a fraction like a whole number. */
const patterns: readonly (readonly [Token['kind'], RegExp])[] = [
  ['text', /^"(?:[^"\\]|\\[\s\S])*"/],
  ['version', /^\d+\.\d+\.\d+(?:-[0-9A-Za-z.-]+)?(?:\+[0-9A-Za-z.-]+)?/],
  ['fraction', /^-?\d+\.\d+(?:[eE][+-]?\d+)?/],
  ['whole', /^-?\d+/],
  ['operator', /^(?:==|!=|>=|<=|>|<)/],
  ['word', /^[A-Za-z][A-Za-z0-9_:-]*(?:\.[A-Za-z][A-Za-z0-9_:-]*)*/],
  ['punctuation', /^[()[\],]/],
]
const blanks = /^\s*/

/** Splits a query into tokens in linear time. Throws QueryError. */
export function tokenize(query: string): Token[] {
  const tokens: Token[] = []
  let at = skip(query, 0)
  while (at < query.length) {
    const token = tokenAt(query, at)
    if (!token) throw new QueryError(`has invalid syntax at character ${at + 1}`)
    tokens.push(token)
    at = skip(query, at + token.text.length)
  }
  return tokens
}

/** V8 does not copy the text for a slice. */
function tokenAt(query: string, at: number): Token | undefined {
  const rest = query.slice(at)
  for (const [kind, pattern] of patterns) {
    const [text] = pattern.exec(rest) ?? []
    if (text !== undefined) return { kind, text, at }
  }
  return undefined
}

function skip(query: string, at: number): number {
  return at + (blanks.exec(query.slice(at))?.[0].length ?? 0)
}
