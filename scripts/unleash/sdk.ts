import type { EventEmitter } from 'node:events'
import { createRequire } from 'node:module'

/** An evaluation context of the Unleash clients. */
export interface UnleashContext {
  readonly userId?: string
  readonly properties?: Readonly<Record<string, unknown>>
  readonly [field: string]: unknown
}

/** The published SDK for Node.js, unmodified: https://www.npmjs.com/package/unleash-client */
export interface NodeSdk {
  isEnabled(feature: string, context: UnleashContext): boolean
  getVariant(feature: string, context: UnleashContext): object
  once(event: 'synchronized' | 'changed', listener: () => void): void
  on(event: 'changed' | 'unchanged' | 'warn', listener: () => void): void
  flushMetrics(): Promise<void>
  destroy(): void
}

const { Unleash, InMemStorageProvider } = createRequire(import.meta.url)('unleash-client') as {
  Unleash: new (options: object) => NodeSdk
  InMemStorageProvider: new () => object
}

/** The ways in which the SDK fetches features, with the option for each. */
export const modes = [
  ['polling', undefined],
  ['delta', { type: 'polling', format: 'delta' }],
  ['streaming', { type: 'streaming' }],
] as const

export type Mode = (typeof modes)[number][1]

export interface SdkOptions {
  readonly mode?: Mode
  readonly headers?: Readonly<Record<string, string>>
  /** The polling interval. */
  readonly refreshMs?: number
}

/** Call it after `destroy`. Otherwise, the error of a pending request has no listener and ends the process. */
export function ignoreLateErrors(sdk: object): void {
  const { repository } = sdk as { readonly repository: EventEmitter }
  repository.on('error', () => undefined)
}

class StoppableSdk extends Unleash {
  override destroy(): void {
    super.destroy()
    ignoreLateErrors(this)
  }
}

/** Creates an SDK client for the server at `url` and waits for its features. */
export async function connectSdk(
  url: string,
  { mode, headers, refreshMs = 3_600_000 }: SdkOptions = {},
): Promise<NodeSdk> {
  const sdk = new StoppableSdk({
    url: `${url}/api`,
    appName: 'test',
    refreshInterval: refreshMs,
    metricsInterval: 3_600_000,
    customHeaders: { Authorization: 'none', ...headers },
    storageProvider: new InMemStorageProvider(),
    skipInstanceCountWarning: true,
    ...(mode && { experimentalMode: mode }),
  })
  await new Promise<void>((resolve) => sdk.once('synchronized', resolve))
  return sdk
}
