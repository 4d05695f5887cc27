/*
 * What a typed program of 2e21b59 can use of the client: every exported name, option and field. It must compile against
 * later releases.
 * Never adapt it to a later one.
 */
import {
  type AnyFlags,
  type ClientErrorCode,
  type ClientEvents,
  type ClientOptions,
  type ClientStatus,
  type EvaluationContext,
  type FlagEvaluation,
  FlagsClient,
  FlagsClientError,
  type FlagType,
  type FlagTypes,
  type Json,
  type RulesetCache,
  type RulesetDocument,
  type Snapshot,
} from 'flags-mesh-client'
import { diskCache, FlagsClient as NodeClient } from 'flags-mesh-client/node'
import { FlagsMeshProvider } from 'flags-mesh-client/openfeature'
import { FlagsMeshWebProvider } from 'flags-mesh-client/openfeature-web'

/** In the format of `flags-mesh types`. */
interface Flags {
  readonly 'new-checkout': { readonly value: boolean; readonly variation: 'on' | 'off' }
  readonly limit: { readonly value: number; readonly variation: 'low' | 'high' }
}
export const declared: FlagTypes<Flags> | AnyFlags | undefined = undefined
export const flagType: FlagType = { value: 1, variation: 'low' }

const cache: RulesetCache = { load: async () => undefined, save: async (ruleset: string) => void ruleset.length }
const bootstrap: RulesetDocument = {
  format: 1,
  root: 'x',
  namespace: 'default',
  environment: 'default',
  flags: [
    {
      key: 'f',
      namespace: 'default',
      type: 'boolean',
      variations: { on: true, off: false },
      enabled: true,
      fallthrough: { variation: 'on' },
      environments: {},
      version: '1',
    },
  ],
  segments: [],
}
const options: ClientOptions = {
  urls: ['http://127.0.0.1:8080'],
  apiKey: 'k',
  namespace: 'default',
  environment: 'production',
  private: true,
  bootstrap,
  cache,
  timeoutMs: 5_000,
  pollMs: 30_000,
  staleAfterMs: 5_000,
  reportMs: 60_000,
  fetch,
}
const context: EvaluationContext = {
  targetingKey: 'user-1',
  country: 'DE',
  age: 30,
  roles: ['a'],
  device: { os: 'ios' },
}

export async function evaluate(): Promise<unknown[]> {
  const flags: FlagsClient<Flags> = await NodeClient.connect<Flags>({ ...options, cache: diskCache('/tmp/x') })
  const response: FlagEvaluation<boolean, 'on' | 'off'> = flags.evaluate('new-checkout', context)
  const value: boolean | undefined = response.value
  const reason: string = response.reason
  const optional: (string | undefined)[] = [response.ruleId, response.errorCode]
  const on: boolean = flags.isEnabled('new-checkout')
  const variation: 'low' | 'high' | undefined = flags.getVariation('limit', context)
  const limit: number = flags.getValue('limit', context, 10)
  // @ts-expect-error a flag that does not exist
  flags.isEnabled('no-such-flag')
  return [value, reason, optional, on, variation, limit]
}

export async function follow(): Promise<unknown[]> {
  const flags: FlagsClient = await FlagsClient.connect(options)
  const value: Json | undefined = flags.getValue('whatever')
  const metadata: Readonly<Record<string, string | number | boolean>> | undefined = flags.getMetadata('f')
  const keys: readonly string[] = flags.keys()
  const events: (keyof ClientEvents)[] = ['change', 'ready', 'stale', 'error']
  const stops: (() => void)[] = [
    flags.on('change', (changed) => changed.map((key: string) => key)),
    flags.on('ready', () => undefined),
    flags.on('stale', () => undefined),
    flags.on('error', (error) => {
      const code: ClientErrorCode = error.code
      const retryAfterMs: number | undefined = error.retryAfterMs
      return [code, retryAfterMs]
    }),
  ]
  const status: ClientStatus = flags.status
  const state: 'starting' | 'ready' | 'stale' | 'closed' = status.state
  const details: [string?, string?, number?, FlagsClientError?] = [status.root, status.node, status.ageMs, status.error]
  flags.track('purchase', context, 9.5)
  await flags.close()
  return [value, metadata, keys, events, stops, state, details]
}

export function show(flags: FlagsClient): unknown[] {
  const snapshot: Snapshot = flags.snapshot(context, ['f'])
  const texts: string[] = [snapshot.takenAt, snapshot.namespace, snapshot.environment, snapshot.root ?? '']
  const format: number = snapshot.format
  const page: FlagsClient = FlagsClient.fromSnapshot(snapshot)
  const first: Json | undefined = snapshot.flags.f?.value
  const error: Error = new FlagsClientError('BUSY', 'later', 1_000)
  return [texts, format, page, first, error]
}

export const codes: readonly ClientErrorCode[] = [
  'UNREACHABLE',
  'TIMEOUT',
  'REFUSED',
  'BUSY',
  'MALFORMED',
  'NEWER_FORMAT',
  'TOO_LARGE',
  'CACHE',
]

export function provide(client: FlagsClient): unknown[] {
  return [
    new FlagsMeshProvider(options),
    new FlagsMeshProvider(client),
    new FlagsMeshWebProvider(options),
    new FlagsMeshWebProvider(client),
  ]
}
