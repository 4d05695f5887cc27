import type { FlagType } from '../../../api/types.ts'
import { clientOptions, doubleQuote, fillTemplate, type Snippet, type SnippetParams, singleQuote } from './snippet.ts'

type Language = 'js' | 'react' | 'python' | 'go' | 'java' | 'dotnet' | 'ruby'

/** The calls of each SDK by type, with a default value. */
const calls: Readonly<Record<FlagType, Readonly<Record<Language, string>>>> = {
  boolean: {
    js: 'getBooleanValue(KEY, false, USER)',
    react: 'useBooleanFlagValue(KEY, false)',
    python: 'get_boolean_value(KEY, False, USER)',
    go: 'Boolean(ctx, KEY, false, USER)',
    java: 'getBooleanValue(KEY, false, USER)',
    dotnet: 'GetBooleanValueAsync(KEY, false, USER)',
    ruby: 'fetch_boolean_value(flag_key: KEY, default_value: false, evaluation_context: USER)',
  },
  string: {
    js: "getStringValue(KEY, '', USER)",
    react: "useStringFlagValue(KEY, '')",
    python: 'get_string_value(KEY, "", USER)',
    go: 'String(ctx, KEY, "", USER)',
    java: 'getStringValue(KEY, "", USER)',
    dotnet: 'GetStringValueAsync(KEY, "", USER)',
    ruby: "fetch_string_value(flag_key: KEY, default_value: '', evaluation_context: USER)",
  },
  number: {
    js: 'getNumberValue(KEY, 0, USER)',
    react: 'useNumberFlagValue(KEY, 0)',
    python: 'get_float_value(KEY, 0.0, USER)',
    go: 'Float(ctx, KEY, 0, USER)',
    java: 'getDoubleValue(KEY, 0.0, USER)',
    dotnet: 'GetDoubleValueAsync(KEY, 0, USER)',
    ruby: 'fetch_number_value(flag_key: KEY, default_value: 0, evaluation_context: USER)',
  },
  json: {
    js: 'getObjectValue(KEY, {}, USER)',
    react: 'useObjectFlagValue(KEY, {})',
    python: 'get_object_value(KEY, {}, USER)',
    go: 'Object(ctx, KEY, nil, USER)',
    java: 'getObjectValue(KEY, new Value(), USER)',
    dotnet: 'GetObjectValueAsync(KEY, new Value(), USER)',
    ruby: 'fetch_object_value(flag_key: KEY, default_value: {}, evaluation_context: USER)',
  },
}

/** Examples for OpenFeature. `test/conformance/providers` runs the providers with a node. */
export function openFeature(use: SnippetParams): readonly Snippet[] {
  const remote = [python, go, java, dotnet, ruby].map((snippetOf) => ({ ...snippetOf(use), asksOneAddress: true }))
  return [node(use), react(use), ...remote]
}

function node(use: SnippetParams): Snippet {
  return {
    group: 'OpenFeature',
    name: 'Node.js',
    install: `curl -fO ${use.url}/client.tgz && npm install @openfeature/server-sdk ./client.tgz`,
    code: `import { OpenFeature } from '@openfeature/server-sdk'
import { FlagsMeshProvider } from 'flags-mesh-client/openfeature'

await OpenFeature.setProviderAndWait(new FlagsMeshProvider(${clientOptions(use)}))

const value = await OpenFeature.getClient().${fillTemplate(calls[use.type].js, singleQuote(use.key), "{ targetingKey: 'user-7' }")}`,
  }
}

function react(use: SnippetParams): Snippet {
  const hook = fillTemplate(calls[use.type].react, singleQuote(use.key), '')
  return {
    group: 'OpenFeature',
    name: 'React',
    install: `curl -fO ${use.url}/client.tgz && npm install @openfeature/react-sdk @openfeature/web-sdk ./client.tgz`,
    code: `import { OpenFeature, OpenFeatureProvider, ${hook.slice(0, hook.indexOf('('))} } from '@openfeature/react-sdk'
import { FlagsMeshWebProvider } from 'flags-mesh-client/openfeature-web'

OpenFeature.setContext({ targetingKey: 'user-7' })
OpenFeature.setProvider(new FlagsMeshWebProvider(${clientOptions(use)}))

function Feature() {
  const value = ${hook}
  return <p>{JSON.stringify(value)}</p>
}

export function App() {
  return (
    <OpenFeatureProvider>
      <Feature />
    </OpenFeatureProvider>
  )
}`,
  }
}

function python({ url, key, type, headers }: SnippetParams): Snippet {
  const pairs = headers.map(([name, value]) => `"${name}": ${doubleQuote(value)}`).join(', ')
  const factory = headers.length > 0 ? `, headers_factory=lambda: {${pairs}}` : ''
  return {
    group: 'OpenFeature',
    name: 'Python',
    install: 'pip install openfeature-sdk openfeature-provider-ofrep',
    code: `from openfeature import api
from openfeature.contrib.provider.ofrep import OFREPProvider
from openfeature.evaluation_context import EvaluationContext

api.set_provider(OFREPProvider(${doubleQuote(url)}${factory}, timeout=1))

value = api.get_client().${fillTemplate(calls[type].python, doubleQuote(key), 'EvaluationContext("user-7")')}`,
  }
}

function go({ url, key, type, headers }: SnippetParams): Snippet {
  const options = headers.map(
    ([name, value]) =>
      `\n\tofrep.WithHeaderProvider(func() (string, string) { return "${name}", ${doubleQuote(value)} }),`,
  )
  return {
    group: 'OpenFeature',
    name: 'Go',
    install: 'go get github.com/open-feature/go-sdk github.com/open-feature/go-sdk-contrib/providers/ofrep',
    code: `provider := ofrep.NewProvider(
	${doubleQuote(url)},${options.join('')}
	ofrep.WithTimeout(time.Second),
)
if err := openfeature.SetProviderAndWait(provider); err != nil {
	panic(err)
}

ctx, user := context.Background(), openfeature.NewEvaluationContext("user-7", nil)
value := openfeature.NewClient("app").${fillTemplate(calls[type].go, doubleQuote(key), 'user')}`,
  }
}

function java({ url, key, type, headers }: SnippetParams): Snippet {
  const pairs = headers.map(([name, value]) => `\n        "${name}", ImmutableList.of(${doubleQuote(value)})`).join(',')
  const named = headers.length > 0 ? `\n    .headers(ImmutableMap.of(${pairs}))` : ''
  return {
    group: 'OpenFeature',
    name: 'Java',
    install: 'dev.openfeature:sdk:1.22.0\ndev.openfeature.contrib.providers:ofrep:0.0.1',
    code: `var options = OfrepProviderOptions.builder()
    .baseUrl(${doubleQuote(url)})${named}
    .connectTimeout(Duration.ofSeconds(2))
    .requestTimeout(Duration.ofSeconds(2))
    .build();
OpenFeatureAPI.getInstance().setProviderAndWait(OfrepProvider.constructProvider(options));

var value = OpenFeatureAPI.getInstance().getClient()
    .${fillTemplate(calls[type].java, doubleQuote(key), 'new ImmutableContext("user-7")')};`,
  }
}

function dotnet({ url, key, type, headers }: SnippetParams): Snippet {
  const pairs = headers.map(([name, value]) => `["${name}"] = ${doubleQuote(value)}`).join(', ')
  const named = headers.length > 0 ? `, Headers = { ${pairs} }` : ''
  return {
    group: 'OpenFeature',
    name: '.NET',
    install: 'dotnet add package OpenFeature\ndotnet add package OpenFeature.Providers.Ofrep',
    code: `using OpenFeature;
using OpenFeature.Model;
using OpenFeature.Providers.Ofrep;
using OpenFeature.Providers.Ofrep.Configuration;

var options = new OfrepOptions(${doubleQuote(url)}) { Timeout = TimeSpan.FromSeconds(1)${named} };
await Api.Instance.SetProviderAsync(new OfrepProvider(options));

var user = EvaluationContext.Builder().SetTargetingKey("user-7").Build();
var value = await Api.Instance.GetClient().${fillTemplate(calls[type].dotnet, doubleQuote(key), 'user')};`,
  }
}

function ruby({ url, key, type, headers }: SnippetParams): Snippet {
  const pairs = headers.map(([name, value]) => `'${name}' => ${singleQuote(value)}`).join(', ')
  const named = headers.length > 0 ? `,\n  headers: { ${pairs} }` : ''
  return {
    group: 'OpenFeature',
    name: 'Ruby',
    install: 'gem install openfeature-sdk openfeature-ofrep-provider',
    code: `require 'open_feature/sdk'
require 'openfeature/ofrep/provider'

configuration = OpenFeature::OFREP::Configuration.new(
  base_url: ${singleQuote(url)}${named},
  timeout: 1
)
OpenFeature::SDK.configure { |sdk| sdk.set_provider(OpenFeature::OFREP::Provider.new(configuration: configuration)) }

user = OpenFeature::SDK::EvaluationContext.new(targeting_key: 'user-7')
value = OpenFeature::SDK.build_client.${fillTemplate(calls[type].ruby, singleQuote(key), 'user')}`,
  }
}
