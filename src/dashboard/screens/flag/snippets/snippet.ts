import type { FlagType } from '../../../api/types.ts'

export interface Snippet {
  readonly group: 'Flags client' | 'OpenFeature' | 'Unleash' | 'HTTP'
  readonly name: string
  /** The commands or packages to install. */
  readonly install?: string
  readonly code: string
  /** True for OFREP, whose evaluations depend on this address. */
  readonly asksOneAddress?: boolean
}

/** The values to fill into a snippet. */
export interface SnippetParams {
  readonly url: string
  /** `url` and those of the other nodes. Pages of another origin do not discover them. */
  readonly urls: readonly string[]
  readonly key: string
  readonly type: FlagType
  /** The namespace and environment, unless they are `default`. */
  readonly scope: readonly Header[]
  readonly isKeyed: boolean
  /** The headers that select them, and `X-API-Key` if the node requires a key. */
  readonly headers: readonly Header[]
}

export type Header = readonly [name: string, value: string]

/** Returns the options of our client and its OpenFeature providers. */
export function clientOptions({ urls, scope, isKeyed }: SnippetParams): string {
  const named = scope.map(([name, value]) => `${name}: ${singleQuote(value)}`)
  return [
    '{',
    [`urls: [${urls.map(singleQuote).join(', ')}]`, ...(isKeyed ? ["apiKey: '…'"] : []), ...named].join(', '),
    '}',
  ].join(' ')
}

/** Replaces KEY with the literal of the flag key, and USER with the expression of the context. */
export function fillTemplate(template: string, key: string, user: string): string {
  return template.replace(/KEY|USER/g, (name) => (name === 'KEY' ? key : user))
}

/** Returns a string literal for Python, Go, Java or C#. */
export function doubleQuote(text: string): string {
  return JSON.stringify(text)
}

/** Returns a string literal for JavaScript, Ruby or PHP. The last two would interpolate in double quotes. */
export function singleQuote(text: string): string {
  return `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`
}

/** Quotes a shell argument. */
export function shellQuote(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`
}
