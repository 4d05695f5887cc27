import type { FlagType } from '../../../api/types.ts'
import { go, java, python } from './languages.ts'
import { openFeature } from './openfeature.ts'
import {
  clientOptions,
  fillTemplate,
  type Header,
  type Snippet,
  type SnippetParams,
  shellQuote,
  singleQuote,
} from './snippet.ts'
import { unleash } from './unleash.ts'

interface Scope {
  readonly url: string
  readonly otherUrls?: readonly string[]
  readonly key: string
  readonly type: FlagType
  readonly namespace: string
  readonly environment: string
  /** False if the node accepts requests without an API key. */
  readonly isKeyed: boolean
}

/** Returns code examples by language, the recommended client first. */
export function buildSnippets({ otherUrls = [], namespace, environment, ...given }: Scope): readonly Snippet[] {
  const all: readonly Header[] = [
    ['namespace', namespace],
    ['environment', environment],
  ]
  const scope = all.filter(([, name]) => name !== 'default')
  const ofScope = scope.map(
    ([name, value]): Header => [name === 'namespace' ? 'Flags-Namespace' : 'Flags-Environment', value],
  )
  const headers = given.isKeyed ? [['X-API-Key', '…'] as const, ...ofScope] : ofScope
  const use = { ...given, urls: [...new Set([given.url, ...otherUrls])], scope, headers }
  return [...client(use), python(use), go(use), java(use), ...openFeature(use), ...unleash(use), curl(use)]
}

const calls: Readonly<Record<FlagType, string>> = {
  boolean: 'isEnabled(KEY, USER)',
  string: "getValue(KEY, USER, '')",
  number: 'getValue(KEY, USER, 0)',
  json: 'getValue(KEY, USER, {})',
}

function client(use: SnippetParams): readonly Snippet[] {
  const common = {
    group: 'Flags client',
    install: `curl -fO ${use.url}/client.tgz && npm install ./client.tgz`,
  } as const
  const connect = `import { FlagsClient } from 'flags-mesh-client'

const flags = await FlagsClient.connect(${clientOptions(use)})
`
  const evaluate = `flags.${fillTemplate(calls[use.type], singleQuote(use.key), "{ targetingKey: 'user-7' }")}`
  return [
    { ...common, name: 'Node.js', code: `${connect}\nconst value = ${evaluate}` },
    {
      ...common,
      name: 'Browser',
      code: `${connect}\nconst show = () => console.log(${evaluate})\nshow()\nflags.on('change', show)`,
    },
  ]
}

function curl({ url, key, scope, headers }: SnippetParams): Snippet {
  const query = new URLSearchParams([['user_id', 'user-7'], ...scope.map(([name, value]) => [name, value])])
  const path = `/api/v1/flags/${encodeURIComponent(key)}/evaluate?${query}`
  const needed = headers.filter(([name]) => name === 'X-API-Key').map(([name, value]) => `-H '${name}: ${value}' `)
  return { group: 'HTTP', name: 'curl', code: `curl ${needed.join('')}${shellQuote(url + path)}` }
}
