import type { FlagType } from '../../../api/types.ts'
import { doubleQuote, fillTemplate, type Snippet, type SnippetParams } from './snippet.ts'

const calls: Readonly<Record<FlagType, Readonly<Record<'python' | 'go' | 'java', string>>>> = {
  boolean: { python: 'is_enabled(KEY, USER)', go: 'flags.IsEnabled(KEY, USER)', java: 'isEnabled(KEY, USER)' },
  string: { python: 'get_string(KEY, USER, "")', go: 'flags.String(KEY, USER, "")', java: 'getString(KEY, USER, "")' },
  number: { python: 'get_float(KEY, USER, 0)', go: 'flags.Float(KEY, USER, 0)', java: 'getDouble(KEY, USER, 0)' },
  json: {
    python: 'get_object(KEY, USER, {})',
    go: 'flagsmesh.Decode(flags, KEY, USER, map[string]any{})',
    java: 'evaluate(KEY, USER).value()',
  },
}

const user = '{"targetingKey": "user-7"}'

export function python({ url, urls, key, type, scope, isKeyed }: SnippetParams): Snippet {
  const named = scope.map(([name, value]) => `${name}=${doubleQuote(value)}`)
  const options = [`urls=[${urls.map(doubleQuote).join(', ')}]`, ...(isKeyed ? ['api_key="…"'] : []), ...named]
  return {
    group: 'Flags client',
    name: 'Python',
    install: `pip install ${url}/clients/python.tar.gz`,
    code: `from flags_mesh import FlagsClient

flags = FlagsClient.connect(${options.join(', ')})

value = flags.${fillTemplate(calls[type].python, doubleQuote(key), user)}`,
  }
}

export function go({ url, urls, key, type, scope, isKeyed }: SnippetParams): Snippet {
  const named = scope.map(
    ([name, value]) => `${name === 'namespace' ? 'Namespace' : 'Environment'}: ${doubleQuote(value)}`,
  )
  const options = [`URLs: []string{${urls.map(doubleQuote).join(', ')}}`, ...(isKeyed ? ['APIKey: "…"'] : []), ...named]
  return {
    group: 'Flags client',
    name: 'Go',
    install: `curl -fsS ${url}/clients/go.tar.gz | tar -xz
go mod edit -require flagsmesh@v0.0.0 -replace flagsmesh=./flagsmesh`,
    code: `flags, err := flagsmesh.Connect(ctx, flagsmesh.Options{${options.join(', ')}})
if err != nil {
	panic(err)
}

value := ${fillTemplate(calls[type].go, doubleQuote(key), `flagsmesh.Context${user}`)}`,
  }
}

export function java({ url, urls, key, type, scope, isKeyed }: SnippetParams): Snippet {
  const named = scope.map(([name, value]) => `${name}(${doubleQuote(value)})`)
  const options = [`urls(${urls.map(doubleQuote).join(', ')})`, ...(isKeyed ? ['apiKey("…")'] : []), ...named]
  return {
    group: 'Flags client',
    name: 'Java',
    install: `curl -fsS ${url}/clients/java.tar.gz | tar -xz
mvn -q -f flags-mesh-java install  # then depend on flagsmesh:flags-mesh`,
    code: `import flagsmesh.Context;
import flagsmesh.FlagsClient;

var flags = FlagsClient.builder().${options.join('.')}.connect();
var value = flags.${fillTemplate(calls[type].java, doubleQuote(key), 'Context.of("user-7")')};`,
  }
}
