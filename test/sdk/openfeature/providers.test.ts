import type { EvaluationContext, FlagValue } from '@openfeature/core'
import { afterEach, expect, test } from 'vitest'
import { connect, type ListeningTestbed, startTestbed, until } from '../testbed.ts'
import { specificationFlags, template } from './flags.ts'
import { type Details, type Kind, type Sdk, serverSdk, webSdk } from './sdks.ts'

const ballmer = { email: 'ballmer@macrosoft.com' }

/** Columns: kind, key, default value, value, variant, reason, context. */
const results: readonly [Kind, string, FlagValue, FlagValue, string | undefined, string, EvaluationContext?][] = [
  ['boolean', 'boolean-flag', false, true, 'on', 'STATIC'],
  ['string', 'string-flag', 'bye', 'hi', 'greeting', 'STATIC'],
  ['number', 'integer-flag', 1, 10, 'ten', 'STATIC'],
  ['number', 'float-flag', 0.1, 0.5, 'half', 'STATIC'],
  ['number', 'huge-integer-flag', 1, 9_007_199_254_740_991, 'max', 'STATIC'],
  ['object', 'object-flag', {}, template, 'template', 'STATIC'],
  ['boolean', 'boolean-zero-flag', true, false, 'zero', 'STATIC'],
  ['string', 'string-zero-flag', 'hi', '', 'zero', 'STATIC'],
  ['number', 'integer-zero-flag', 1, 0, 'zero', 'STATIC'],
  ['boolean', 'boolean-targeted-zero-flag', true, false, 'zero', 'TARGETING_MATCH', ballmer],
  ['string', 'string-targeted-zero-flag', 'hi', '', 'zero', 'TARGETING_MATCH', ballmer],
  ['number', 'integer-targeted-zero-flag', 1, 0, 'zero', 'TARGETING_MATCH', ballmer],
  ['object', 'object-targeted-zero-flag', { a: 1 }, {}, 'zero', 'TARGETING_MATCH', ballmer],
  ['boolean', 'boolean-targeted-zero-flag', true, false, 'zero', 'DEFAULT', { email: 'ballmer@none.com' }],
  ['string', 'string-targeted-zero-flag', 'hi', '', 'zero', 'DEFAULT', {}],
  ['number', 'integer-targeted-zero-flag', 1, 0, 'zero', 'DEFAULT', { email: null }],
  ['string', 'targeting-key-flag', 'mine', 'hit', 'hit', 'TARGETING_MATCH', { targetingKey: '5c3d8535' }],
  ['string', 'targeting-key-flag', 'mine', 'miss', 'miss', 'DEFAULT', { targetingKey: 'f20bd32d' }],
  ['string', 'disabled-flag', 'mine', 'mine', undefined, 'DISABLED'],
  ['boolean', 'dated-flag', false, true, 'on', 'TARGETING_MATCH', { born: new Date('1999-12-31') }],
]

const circle: EvaluationContext = {}
circle.self = circle as never

/** Columns: kind, key, default value, error code, context. */
const failures: readonly [Kind, string, FlagValue, string, EvaluationContext?][] = [
  ['boolean', 'no-such-flag', false, 'FLAG_NOT_FOUND'],
  ['object', 'no-such-flag', { a: 1 }, 'FLAG_NOT_FOUND'],
  ['string', 'boolean-flag', 'bye', 'TYPE_MISMATCH'],
  ['boolean', 'string-flag', false, 'TYPE_MISMATCH'],
  ['number', 'string-flag', 1, 'TYPE_MISMATCH'],
  ['object', 'string-flag', {}, 'TYPE_MISMATCH'],
  ['string', 'object-flag', 'bye', 'TYPE_MISMATCH'],
  ['number', 'boolean-flag', 1, 'TYPE_MISMATCH'],
  ['boolean', 'split-flag', true, 'TARGETING_KEY_MISSING'],
  ['boolean', 'boolean-flag', false, 'INVALID_CONTEXT', circle],
]

async function startFlags(): Promise<ListeningTestbed> {
  const bed = await startTestbed()
  expect(await bed.send('POST', '/import', { flags: specificationFlags })).toMatchObject({ status: 200 })
  return bed
}

function expectFailure(details: Details, value: FlagValue, errorCode: string): void {
  expect(details).toMatchObject({
    value,
    reason: 'ERROR',
    errorCode,
    errorMessage: expect.stringContaining(' '),
  })
}

const inEach = test.each<[string, Sdk]>([
  ['server', serverSdk],
  ['web', webSdk],
])

afterEach(async () => {
  await serverSdk.close()
  await webSdk.close()
})

inEach('the %s SDK: every answer of the specification has its value, variant and reason', async (_name, sdk) => {
  const bed = await startFlags()
  await sdk.start({ urls: [bed.url] })
  expect(sdk.status()).toBe('READY')
  expect(sdk.providerName()).toBe('flags-mesh')
  for (const [kind, key, fallback, value, variant, reason, context] of results) {
    const details = await sdk.ask(kind, key, fallback, context)
    expect(details, key).toMatchObject({ flagKey: key, value, reason })
    expect([details.variant, details.errorCode, details.errorMessage], key).toEqual([variant, undefined, undefined])
  }
})

inEach('the %s SDK: every failure gives the caller its own value, and its code', async (_name, sdk) => {
  const bed = await startFlags()
  await sdk.start({ urls: [bed.url] })
  for (const [kind, key, fallback, code, context] of failures)
    expectFailure(await sdk.ask(kind, key, fallback, context), fallback, code)
})

inEach("the %s SDK: a flag's metadata is what its author wrote, beside its version", async (_name, sdk) => {
  const bed = await startFlags()
  await sdk.start({ urls: [bed.url] })
  const { flagMetadata } = await sdk.ask('boolean', 'metadata-flag', false)
  expect(flagMetadata).toEqual({
    version: expect.any(String),
    string: '1.0.2',
    integer: 2,
    float: 0.1,
    boolean: true,
  })
  await sdk.start({ bootstrap: { flags: specificationFlags as never } })
  expect((await sdk.ask('boolean', 'boolean-flag', false)).flagMetadata).toEqual({})
})

inEach('the %s SDK: hooks are told of the evaluation and its outcome', async (_name, sdk) => {
  const bed = await startFlags()
  await sdk.start({ urls: [bed.url] })
  const noted: [string, unknown][] = []
  sdk.addHook((stage, signals) => noted.push([stage, signals]))
  await sdk.ask('boolean', 'boolean-flag', false, { targetingKey: 'u' })
  const asked = { flagKey: 'boolean-flag', context: { targetingKey: 'u' }, providerMetadata: { name: 'flags-mesh' } }
  const given = { value: true, variant: 'on', reason: 'STATIC' }
  expect(noted.splice(0)).toMatchObject([
    ['before', asked],
    ['after', given],
    ['finally', given],
  ])
  await sdk.ask('string', 'no-such-flag', 'uh-oh')
  const failure = { value: 'uh-oh', reason: 'ERROR', errorCode: 'FLAG_NOT_FOUND' }
  expect(noted).toMatchObject([
    ['before', {}],
    ['error', {}],
    ['finally', failure],
  ])
})

inEach('the %s SDK: a change is told, and applied by then', async (_name, sdk) => {
  const bed = await startFlags()
  await sdk.start({ urls: [bed.url] })
  const changed: unknown[] = []
  sdk.on('ConfigurationChanged', (signals) => changed.push(signals?.flagsChanged))
  await bed.send('PATCH', '/flags/string-flag', { variations: { greeting: 'hello' } })
  await until(() => changed.length > 0)
  expect(changed).toEqual([['string-flag']])
  expect(await sdk.ask('string', 'string-flag', 'bye')).toMatchObject({ value: 'hello' })
})

inEach(
  'the %s SDK: without a node the provider fails soon, gives callers their own values, and is ready once there is one',
  async (_name, sdk) => {
    const bed = await startFlags()
    let isDown = true
    const unreliable: typeof fetch = (...request) => (isDown ? Promise.reject(new Error('no way')) : fetch(...request))
    await expect(sdk.start({ urls: [bed.url], fetch: unreliable, timeoutMs: 20, staleAfterMs: 20 })).rejects.toThrow()
    expect(sdk.status()).toBe('ERROR')
    const signals: string[] = []
    for (const happening of ['Error', 'Ready', 'Stale'] as const) sdk.on(happening, () => signals.push(happening))
    expectFailure(await sdk.ask('boolean', 'boolean-flag', false), false, 'PROVIDER_NOT_READY')

    isDown = false
    await until(() => sdk.status() === 'READY')
    expect(await sdk.ask('boolean', 'boolean-flag', false)).toMatchObject({ value: true })

    isDown = true
    await until(() => {
      bed.app.server.closeAllConnections()
      return sdk.status() === 'STALE'
    })
    expect(await sdk.ask('boolean', 'boolean-flag', false, { targetingKey: 'u' })).toMatchObject({ value: true })
    await until(() => sdk.status() === 'STALE')

    isDown = false
    await until(() => sdk.status() === 'READY')
    expect([...new Set(signals)]).toEqual(['Error', 'Ready', 'Stale'])
    expect(signals.at(-1)).toBe('Ready')
  },
)

inEach('the %s SDK: a refused key is fatal: nothing but a person mends it', async (_name, sdk) => {
  const bed = await startTestbed({ adminKey: 'secret' })
  await expect(sdk.start({ urls: [bed.url], apiKey: 'wrong' })).rejects.toThrow('401')
  expect(sdk.status()).toBe('FATAL')
  expectFailure(await sdk.ask('boolean', 'boolean-flag', false), false, 'PROVIDER_FATAL')
})

inEach('the %s SDK: what a subject did is told to a node', async (_name, sdk) => {
  const bed = await startFlags()
  const events: unknown[] = []
  const listening: typeof fetch = async (url, request) => {
    if (!String(url).includes('/track')) return fetch(url, request)
    events.push(...JSON.parse(String(request?.body)).events)
    return new Response('', { status: 202 })
  }
  await sdk.start({ urls: [bed.url], fetch: listening })
  sdk.track('the-event', 9.5)
  await sdk.close()
  expect(events).toMatchObject([{ event: 'the-event', value: 9.5, at: expect.any(String) }])
})

inEach('the %s SDK: a client that the program made is left open', async (_name, sdk) => {
  const client = await connect({ bootstrap: { flags: specificationFlags as never } })
  await sdk.start(client)
  expect(await sdk.ask('boolean', 'boolean-flag', false)).toMatchObject({ value: true })
  await sdk.close()
  expect(client.status.state).toBe('ready')
})
