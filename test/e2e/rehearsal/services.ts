import { init } from '@launchdarkly/node-server-sdk'
import { InMemStorageProvider, Unleash } from 'unleash-client'
import { ignoreLateErrors } from '../../../scripts/unleash/sdk.ts'
import { FlagsClient } from '../../../src/sdk/index.ts'
import type { ClientService } from '../clients/client-service.ts'

/** A program of the company, which evaluates in process. */
export interface Service {
  readonly name: string
  /** The flags that it uses. A percentage reaches only the SDKs that have its algorithm. */
  readonly flags: readonly string[]
  /** Its longest time between two polls, or before it connects again. */
  readonly intervalMs: number
  isOn(flag: string, user: string): boolean | Promise<boolean>
  close(): unknown
}

export async function flagsService(name: string, url: string, apiKey: string): Promise<Service> {
  const client = await FlagsClient.connect({ urls: [url], apiKey, reportMs: 1_000 })
  client.on('error', () => undefined)
  return {
    name,
    flags: ['checkout', 'search', 'banner'],
    intervalMs: 1_000,
    isOn: (flag, targetingKey) => client.isEnabled(flag, { targetingKey }),
    close: () => client.close(),
  }
}

/** A service in Python, Go or Java. `failures` receives its evaluations that fail. */
export function processService(service: ClientService, failures: string[]): Service {
  return {
    name: service.language,
    flags: ['checkout', 'search', 'banner'],
    intervalMs: 2_000,
    async isOn(flag, targetingKey) {
      const { value, errorCode } = await service.evaluate(flag, { targetingKey }).catch((error: unknown) => ({
        value: false,
        errorCode: String(error),
      }))
      if (errorCode) failures.push(`${service.language}, ${flag}: ${errorCode}`)
      return value === true
    },
    close: service.stop,
  }
}

export function launchDarklyService(name: string, url: string, key: string): Service {
  const uri = `${url}/ld`
  // The SDK doubles its delay of one second each time that a stream ends within a minute. How often this happens
  // depends on the nodes that the proxy selects.
  let intervalMs = 1_000
  const info = (message: string) => {
    const [, delayMs = 0] = /Will retry stream connection in (\d+)/.exec(message) ?? []
    intervalMs = Math.max(intervalMs, Number(delayMs))
  }
  const logger = { error() {}, warn() {}, info, debug() {} }
  const client = init(key, { baseUri: uri, streamUri: uri, eventsUri: uri, flushInterval: 1, logger })
  return {
    name,
    flags: ['checkout', 'banner'],
    get intervalMs() {
      return intervalMs
    },
    isOn: (flag, user) => client.boolVariation(flag, { kind: 'user', key: user }, false),
    close: () => client.close(),
  }
}

export function unleashService(name: string, url: string, key: string, type: 'polling' | 'streaming'): Service {
  const client = new Unleash({
    appName: name,
    instanceId: name,
    url: `${url}/api`,
    customHeaders: { Authorization: key },
    refreshInterval: 1_000,
    metricsInterval: 1_000,
    storageProvider: new InMemStorageProvider(),
    skipInstanceCountWarning: true,
    ...(type === 'streaming' && { experimentalMode: { type } }),
  })
  client.on('error', () => undefined)
  return {
    name,
    flags: ['search', 'banner'],
    // The SDK doubles its delay of two seconds each time that a stream ends within a minute. The fifth time, it polls.
    intervalMs: type === 'streaming' ? 16_000 : 1_000,
    isOn: (flag, userId) => client.isEnabled(flag, { userId }),
    close() {
      client.destroy()
      ignoreLateErrors(client)
    },
  }
}
