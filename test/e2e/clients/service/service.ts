import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import * as serverSdk from '@openfeature/server-sdk'
import * as webSdk from '@openfeature/web-sdk'
import { isObject } from '../../../../src/base/is-object.ts'
import { diskCache, FlagsClient } from '../../../../src/sdk/node.ts'
import { FlagsMeshProvider } from '../../../../src/sdk/openfeature.ts'
import { FlagsMeshWebProvider } from '../../../../src/sdk/openfeature-web.ts'
import { RemoteFlagsClient } from '../../../../src/sdk/remote.ts'

/* The service of the contract, for both clients: `service.ts local|remote ADDRESS`. See ../README.md. */

interface Body {
  readonly flag: string
  readonly event: string
  readonly context: Record<string, string>
  readonly value: number
  readonly type: 'Boolean' | 'String' | 'Integer' | 'Float' | 'Object'
  readonly fallback: unknown
}

const [kind, address = ''] = process.argv.slice(2)
const { cache, remoteTimeoutMs: _, ...given } = JSON.parse(process.env.CLIENT_OPTIONS ?? '')
const options = { ...given, cache: cache && diskCache(cache), pollMs: 1_000, reportMs: given.serverless ? 1e9 : 1_000 }
const ann = { targetingKey: 'ann' }
const flags = await (kind === 'remote' ? RemoteFlagsClient : FlagsClient).connect({ ...options, context: ann })
const changed: unknown[] = []
const { OpenFeature } = flags instanceof RemoteFlagsClient ? webSdk : serverSdk
const client = flags instanceof RemoteFlagsClient ? webSdk.OpenFeature.getClient() : serverSdk.OpenFeature.getClient()

flags.on('change', (keys) => {
  for (const key of keys) if (key.endsWith('-export')) console.log(`${process.pid} ${key} ${flags.isEnabled(key, ann)}`)
})

async function selectUser(context: Body['context'] | undefined): Promise<void> {
  if (context && flags instanceof RemoteFlagsClient && JSON.stringify(context) !== JSON.stringify(flags.context))
    await flags.setContext(context)
}

function evaluate({ flag, context }: Body): unknown {
  const evaluation = flags.evaluate(flag, context)
  const response = structuredClone(evaluation)
  if (isObject(evaluation.value)) Object.assign(evaluation.value, { color: 'red' })
  return response
}

function startProvider(): Promise<void> {
  const note = (details: object = {}) => changed.push('flagsChanged' in details && details.flagsChanged)
  serverSdk.OpenFeature.addHandler(serverSdk.ProviderEvents.ConfigurationChanged, note)
  webSdk.OpenFeature.addHandler(webSdk.ProviderEvents.ConfigurationChanged, note)
  return flags instanceof RemoteFlagsClient
    ? webSdk.OpenFeature.setProviderAndWait(new FlagsMeshWebProvider(flags))
    : serverSdk.OpenFeature.setProviderAndWait(new FlagsMeshProvider(flags))
}

const routes: Record<string, (body: Body) => unknown> = {
  '/evaluate': evaluate,
  '/track': ({ event, context, value }) => flags.track(event, context, value),
  '/status': () => ({ ...flags.status, error: flags.status.error?.message, warning: flags.status.warning?.message }),
  async '/call'(body) {
    await flags.refresh()
    const response = evaluate(body)
    await flags.flush()
    return response
  },
  '/close': () => flags.close(),
  '/fault/listener'() {
    flags.on('change', () => JSON.parse(''))
    flags.on('change', () => Promise.reject(new Error('The database is down.')))
  },
  '/provider/start': () =>
    startProvider().then(
      () => ({ started: true }),
      () => ({ started: false }),
    ),
  '/provider/status': () => ({ status: client.providerStatus, changed: changed.flat() }),
  '/provider/evaluate': ({ flag, context, type, fallback }) =>
    Reflect.apply(client[`get${type === 'Integer' || type === 'Float' ? 'Number' : type}Details`], client, [
      flag,
      fallback,
      context,
    ]),
  '/provider/track': ({ event, context, value }) =>
    flags instanceof RemoteFlagsClient
      ? webSdk.OpenFeature.getClient().track(event, { value })
      : serverSdk.OpenFeature.getClient().track(event, context, { value }),
  '/provider/stop': () => OpenFeature.close(),
}

const [host, port] = address.split(':')
createServer({ keepAliveTimeout: 600_000 }, async (request, response) => {
  const body = (await json(request)) as Body
  await selectUser(body.context)
  response.end(JSON.stringify((await routes[request.url ?? '']?.(body)) ?? null))
}).listen(Number(port), host)
