import { BoundedCache } from '../../base/cache/bounded-cache.ts'

/** Values by lowercase name. Each is a slice of the request's text, so `detach` it before you keep it. */
export type ParsedHeaders = Record<string, string | undefined>

/** The header names that one kind of client sends, in order. */
interface Layout {
  /** Matches all lines at once, and captures their values. */
  readonly pattern: RegExp
  readonly names: readonly string[]
  /** Already has all names, because adding a property is slower than setting it. */
  readonly template: ParsedHeaders
}

/** Names are tokens, and values have no control characters or surrounding spaces (RFC 9110, section 5). */
const headerName = /([!#$%&'*+.^_`|~\w-]+)/.source
const headerValue = /: ?([!-~\x80-\xff][ -~\x80-\xff]*(?<! )|)\r\n/.source
const headerLine = new RegExp(headerName + headerValue, 'y')

/** Maximum headers of a common request. `node:http` rejects more than 1,000. */
const headersMax = 100
/** Compiling a layout takes as long as parsing about 100 requests, so only one in this many misses gets to add one. */
export const missesPerLayout = 500
/** These bound the compiled patterns to a few megabytes. A browser behind a CDN sends about 500 characters of names. */
const [bucketsMax, layoutsPerBucketMax, nameCharactersMax] = [64, 4, 1_000]

/**
 * Parses request headers. Values such as request IDs change every time, but a client always sends the same names in the
 * same order. Matching such a layout with one pattern is about five times as fast as parsing it line by line.
 */
export class HeaderParser {
  /** Keyed by `hashInitials`. */
  readonly #buckets = new BoundedCache<number, readonly Layout[]>(bucketsMax)
  #last: Layout | undefined
  #misses = 0

  /** The number of requests that were parsed line by line. */
  get misses(): number {
    return this.#misses
  }

  /** Parses the lines from `start` to the first empty line, at `end`. Returns undefined if any of them is unusual. */
  parse(text: string, start: number, end: number): ParsedHeaders | undefined {
    const repeated = this.#last && matchLayout(this.#last, text, start)
    if (repeated) return repeated
    const hash = hashInitials(text, start, end)
    const layouts = this.#buckets.get(hash) ?? []
    for (const layout of layouts) {
      const headers = matchLayout(layout, text, start)
      if (!headers) continue
      this.#last = layout
      return headers
    }
    const parsed = parseLines(text, start, end)
    if (parsed && ++this.#misses % missesPerLayout === 0 && parsed.names.join('').length <= nameCharactersMax)
      this.#buckets.set(hash, [compileLayout(parsed.names), ...layouts].slice(0, layoutsPerBucketMax))
    return parsed?.headers
  }
}

/** Hashes the first character of each line, which is cheap and tells most layouts apart. */
function hashInitials(text: string, start: number, end: number): number {
  let hash = 0
  for (let at = start; at < end; at = text.indexOf('\n', at) + 1) hash = (hash * 31 + text.charCodeAt(at)) & 0xffffff
  return hash
}

function matchLayout({ pattern, names, template }: Layout, text: string, start: number): ParsedHeaders | undefined {
  pattern.lastIndex = start
  const values = pattern.exec(text)
  if (values === null) return undefined
  // With more than a few layouts, spreading takes twice as long.
  const headers = Object.assign({}, template)
  for (let i = 0; i < names.length; i++) headers[names[i] as string] = values[i + 1]
  return headers
}

function parseLines(text: string, start: number, end: number): { headers: ParsedHeaders; names: string[] } | undefined {
  const headers: ParsedHeaders = {}
  const names: string[] = []
  headerLine.lastIndex = start
  while (headerLine.lastIndex < end) {
    const [, name = '', value] = headerLine.exec(text) ?? []
    const lowercase = name.toLowerCase()
    // `node:http` combines repeated headers, or rejects them.
    if (value === undefined || headers[lowercase] !== undefined || names.push(name) > headersMax) return undefined
    headers[lowercase] = value
  }
  return { headers, names }
}

function compileLayout(sentNames: readonly string[]): Layout {
  const lines = sentNames.map((name) => RegExp.escape(name) + headerValue)
  const names = sentNames.map((name) => name.toLowerCase())
  const template = Object.fromEntries(names.map((name) => [name, '']))
  return { pattern: new RegExp(`${lines.join('')}\r\n`, 'y'), names, template }
}
