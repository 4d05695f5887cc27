import { createServer } from 'node:net'
import { createClient } from '@launchdarkly/js-client-sdk'
import { FlagdProvider } from '@openfeature/flagd-provider'
import { OFREPWebProvider } from '@openfeature/ofrep-web-provider'
import { OpenFeature } from '@openfeature/server-sdk'
import { OpenFeature as WebOpenFeature } from '@openfeature/web-sdk'
import { initialize } from 'launchdarkly-js-client-sdk'
import { UnleashClient } from 'unleash-proxy-client'
import { onTestFinished } from 'vitest'
import { connectSdk } from '../../../scripts/unleash/sdk.ts'
import { FlagsClient } from '../../../src/sdk/index.ts'
import { RemoteFlagsClient } from '../../../src/sdk/remote.ts'
import { FlagsSnapshot } from '../../../src/sdk/snapshot.ts'
import { openPage, silent } from '../launchdarkly/page.ts'
import { connectServerSdk } from '../launchdarkly/server-sdk.ts'

/** A connected client in the terms that all of them share. */
export interface ConnectedClient {
  evaluate(flag: string, user: string): Promise<unknown> | unknown
  track(event: string, user: string): Promise<unknown> | unknown
  /** Sends everything to the node. */
  flush(): Promise<unknown> | unknown
}

/** Connects a client to a node, and closes it after the test. */
export type Connect = (url: string, flagdPort?: number, key?: string) => Promise<ConnectedClient>

const localWith =
  (options: object): Connect =>
  async (url) => {
    const client = await FlagsClient.connect({ urls: [url], ...options })
    onTestFinished(() => client.close())
    return {
      evaluate: (flag, targetingKey) => client.isEnabled(flag, { targetingKey }),
      track: (event, targetingKey) => client.track(event, { targetingKey }),
      flush: () => client.flush(),
    }
  }

const local = localWith({})

const remote: Connect = async (url) => {
  const client = await RemoteFlagsClient.connect({ urls: [url], context: {} })
  onTestFinished(() => client.close())
  return {
    async evaluate(flag, targetingKey) {
      await client.setContext({ targetingKey })
      return client.isEnabled(flag)
    },
    track: (event) => client.track(event),
    flush: () => client.flush(),
  }
}

async function post(url: string, body: object): Promise<unknown> {
  const headers = { 'content-type': 'application/json' }
  const response = await fetch(url, { method: 'POST', headers, body: JSON.stringify(body) })
  return response.json()
}

function postEvent(url: string, event: string, targetingKey: string): Promise<unknown> {
  return post(`${url}/track`, { events: [{ event, context: { targetingKey } }] })
}

const http: Connect = async (url) => ({
  async evaluate(flag, user) {
    const response = await fetch(`${url}/flags/${flag}/evaluate?user_id=${user}`)
    return ((await response.json()) as { value: unknown }).value
  },
  track: (event, targetingKey) => postEvent(url, event, targetingKey),
  flush: () => undefined,
})

const ofrep: Connect = async (url) => ({
  async evaluate(flag, targetingKey) {
    const response = await post(`${url}/ofrep/v1/evaluate/flags/${flag}`, { context: { targetingKey } })
    return (response as { value: unknown }).value
  },
  track: (event, targetingKey) => postEvent(url, event, targetingKey),
  flush: () => undefined,
})

/** Selects the newer protocol (FDv2). */
const newer = (dataSourceOptionsType: string) => ({ dataSystem: { dataSource: { dataSourceOptionsType } } })

const launchDarkly =
  (options: object): Connect =>
  async (url, _port, sdkKey = 'none') => {
    const client = await connectServerSdk(`${url}/ld`, sdkKey, options)
    onTestFinished(() => client.close())
    return {
      evaluate: (flag, key) => client.variation(flag, { kind: 'user', key }, false),
      track: (event, key) => client.track(event, { kind: 'user', key }),
      flush: () => client.flush(),
    }
  }

/** Enough for the events of all users, because each page has only one. */
const capacity = 100_000

interface Page {
  variation(flag: string, otherwise: boolean): unknown
  track(event: string): void
  flush(): unknown
}

/** The page of `user-0`, and then of each next user. */
function pageOf(
  client: Page,
  identify: (user: { readonly kind: 'user'; readonly key: string }) => Promise<unknown>,
): ConnectedClient {
  let current = 'user-0'
  return {
    async evaluate(flag, key) {
      if (key !== current) await identify({ kind: 'user', key })
      current = key
      return client.variation(flag, false)
    },
    track: (event) => client.track(event),
    flush: () => client.flush(),
  }
}

const launchDarklyWeb: Connect = async (url, _port, id = 'any') => {
  onTestFinished(openPage())
  const addresses = { baseUrl: `${url}/ld`, streamUrl: `${url}/ld`, eventsUrl: `${url}/ld` }
  const options = { ...addresses, eventCapacity: capacity, logger: silent }
  const client = initialize(id, { kind: 'user', key: 'user-0' }, options)
  onTestFinished(() => client.close())
  await client.waitForInitialization(60)
  return pageOf(client, (user) => client.identify(user))
}

const launchDarklyNewerWeb: Connect = async (url, _port, id = 'any') => {
  onTestFinished(openPage())
  const addresses = { baseUri: `${url}/ld`, streamUri: `${url}/ld`, eventsUri: `${url}/ld` }
  const options = { ...addresses, capacity, logger: silent, diagnosticOptOut: true }
  const client = createClient(id, { kind: 'user', key: 'user-0' }, options)
  onTestFinished(() => client.close())
  client.start()
  await client.waitForInitialization({ timeout: 60 })
  // Its type inherits from a package that TypeScript does not find.
  return pageOf(client as unknown as Page, (user) => client.identify(user))
}

/** Evaluates in the page that a server has rendered. The server reports the events. */
const snapshot: Connect = async (url) => {
  const client = await FlagsClient.connect({ urls: [url] })
  onTestFinished(() => client.close())
  return {
    evaluate: (flag, targetingKey) => new FlagsSnapshot(client.snapshot({ targetingKey }, [flag])).isEnabled(flag),
    track: (event, targetingKey) => client.track(event, { targetingKey }),
    flush: () => client.flush(),
  }
}

const ofrepWeb: Connect = async (baseUrl) => {
  const provider = new OFREPWebProvider({ baseUrl })
  await WebOpenFeature.setProviderAndWait('experiments', provider)
  onTestFinished(() => WebOpenFeature.clearProviders())
  const client = WebOpenFeature.getClient('experiments')
  return {
    async evaluate(flag, targetingKey) {
      await WebOpenFeature.setContext('experiments', { targetingKey })
      return client.getBooleanValue(flag, false)
    },
    track: (event, targetingKey) => postEvent(baseUrl, event, targetingKey),
    flush: () => undefined,
  }
}

export const unleash: Connect = async (url, _port, key = 'none') => {
  const sdk = await connectSdk(url, { headers: { Authorization: key } })
  onTestFinished(() => sdk.destroy())
  return {
    evaluate: (flag, userId) => sdk.isEnabled(flag, { userId }),
    track: (event, targetingKey) => postEvent(url, event, targetingKey),
    flush: () => sdk.flushMetrics(),
  }
}

const unleashWeb: Connect = async (url, _port, clientKey = 'none') => {
  const client = new UnleashClient({
    url: `${url}/api/frontend`,
    clientKey,
    appName: 'shop',
    // The test fetches and reports when it needs to.
    metricsIntervalInitial: 0,
    disableRefresh: true,
    context: { userId: 'user-0' },
    fetch,
    createAbortController: () => new AbortController(),
  })
  onTestFinished(() => client.stop())
  await client.start()
  return {
    async evaluate(flag, userId) {
      await client.updateContext({ userId })
      return client.isEnabled(flag)
    },
    track: (event, targetingKey) => postEvent(url, event, targetingKey),
    flush: () => client.sendMetrics(),
  }
}

/** Returns a port for providers of flagd. */
export function freePort(): Promise<number> {
  const server = createServer()
  return new Promise((resolve) => {
    server.listen(0, '127.0.0.1', () => {
      const { port } = server.address() as { port: number }
      server.close(() => resolve(port))
    })
  })
}

export const flagd: Connect = async (url, port = 0) => {
  // The default deadline of 0.5 s is too short for a busy machine.
  const provider = new FlagdProvider({ host: '127.0.0.1', port, resolverType: 'in-process', deadlineMs: 30_000 })
  await OpenFeature.setProviderAndWait('experiments', provider)
  onTestFinished(() => OpenFeature.clearProviders())
  const client = OpenFeature.getClient('experiments')
  return {
    evaluate: (flag, targetingKey) => client.getBooleanValue(flag, false, { targetingKey }),
    track: (event, targetingKey) => postEvent(url, event, targetingKey),
    flush: () => undefined,
  }
}

/** One client for each row of the table in docs/reference/events.md, with the algorithm of its rollouts. */
export const rows: Readonly<Record<string, readonly [connect: Connect, algorithm?: string]>> = {
  'TypeScript, Python, Go and Java clients': [local],
  'TypeScript client snapshot': [snapshot],
  RemoteFlagsClient: [remote],
  'OpenFeature web provider for OFREP': [ofrepWeb],
  'OFREP, GET /flags/KEY/evaluate, POST /evaluate': [http],
  'LaunchDarkly server SDKs': [launchDarkly({}), 'launchdarkly'],
  'Unleash server SDKs': [unleash, 'unleash'],
  'Unleash browser and mobile SDKs': [unleashWeb, 'unleash'],
  flagd: [flagd, 'flagd'],
}

/** The clients that report exposures, for each way to connect. */
export const clients: readonly (readonly [name: string, connect: Connect])[] = [
  ['the TypeScript client', local],
  ['the TypeScript client in a page, which has no user ids', localWith({ private: true })],
  ['RemoteFlagsClient', remote],
  ['GET /flags/KEY/evaluate', http],
  ['OFREP', ofrep],
  ['@launchdarkly/node-server-sdk by stream', launchDarkly({})],
  ['@launchdarkly/node-server-sdk by polling', launchDarkly({ stream: false })],
  ['@launchdarkly/node-server-sdk with the newer protocol', launchDarkly(newer('standard'))],
  ['launchdarkly-js-client-sdk', launchDarklyWeb],
  ['@launchdarkly/js-client-sdk', launchDarklyNewerWeb],
  ['unleash-proxy-client', unleashWeb],
]
