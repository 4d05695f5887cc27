import { doubleQuote, type Header, type Snippet, type SnippetParams, singleQuote } from './snippet.ts'

/**
 * Examples for SDKs of Unleash, which evaluate `isEnabled` for flags with two values and `getVariant` for others.
 * `test/conformance/unleash` runs the SDKs with a node.
 */
export function unleash({ url, key, type, headers }: SnippetParams): readonly Snippet[] {
  const isBoolean = type === 'boolean'
  const api = `${url}/api`
  const sent = headers.map(([name, value]): Header => [name === 'X-API-Key' ? 'Authorization' : name, value])
  const method = isBoolean ? 'isEnabled' : 'getVariant'
  const js = sent.map(([name, value]) => `'${name}': ${singleQuote(value)}`).join(', ')
  const python = sent.map(([name, value]) => `"${name}": ${doubleQuote(value)}`).join(', ')
  return [
    {
      group: 'Unleash',
      name: 'Node.js',
      install: 'npm install unleash-client',
      code: `import { startUnleash } from 'unleash-client'

const unleash = await startUnleash({
  url: ${singleQuote(api)},
  appName: 'app',${js && `\n  customHeaders: { ${js} },`}
})

const value = unleash.${method}(${singleQuote(key)}, { userId: 'user-7' })`,
    },
    {
      group: 'Unleash',
      name: 'Python',
      install: 'pip install UnleashClient',
      code: `from UnleashClient import UnleashClient

unleash = UnleashClient(
    url=${doubleQuote(api)},
    app_name="app",${python && `\n    custom_headers={${python}},`}
)
unleash.initialize_client()

value = unleash.${isBoolean ? 'is_enabled' : 'get_variant'}(${doubleQuote(key)}, {"userId": "user-7"})`,
    },
    {
      group: 'Unleash',
      name: 'PHP',
      install: 'composer require unleash/client guzzlehttp/guzzle symfony/cache',
      code: `use Unleash\\Client\\Configuration\\UnleashContext;
use Unleash\\Client\\UnleashBuilder;

$unleash = UnleashBuilder::create()
    ->withAppName('app')
    ->withAppUrl(${singleQuote(api)})
    ->withInstanceId('1')${sent.map(([name, value]) => `\n    ->withHeader('${name}', ${singleQuote(value)})`).join('')}
    ->build();

$value = $unleash->${method}(${singleQuote(key)}, new UnleashContext(currentUserId: 'user-7'));`,
    },
  ]
}
