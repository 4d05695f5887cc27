import { expect, test } from 'vitest'
import { heavy } from '../support/heavy.ts'
import { createNewTestbed, type Testbed } from './testbed.ts'

async function createWithProduction(): Promise<Testbed> {
  const bed = await createNewTestbed()
  await bed.send('POST', '/flags', { key: 'checkout', enabled: true, environments: { production: {} } })
  return bed
}

async function hintsOf({ send }: Testbed): Promise<readonly string[]> {
  return ((await send('GET', '/mesh')).json as { hints: string[] }).hints
}

const context = Buffer.from('{"kind":"user","key":"u"}').toString('base64url')

test.each([
  ['an HTTP request', 'GET', '/flags/checkout/evaluate?', undefined],
  ['an OpenFeature client', 'POST', '/ofrep/v1/evaluate/flags?', {}],
  ['our client', 'GET', '/ruleset?', undefined],
  ['an Unleash server SDK', 'GET', '/api/client/features?', undefined],
  ['a LaunchDarkly server SDK', 'GET', '/ld/sdk/latest-all?', undefined],
  ['a LaunchDarkly browser SDK', 'GET', `/ld/sdk/evalx/0123456789abcdef/contexts/${context}?`, undefined],
  ['a GO Feature Flag provider', 'POST', '/v1/flag/configuration?', {}],
  ['a flagd provider', 'GET', '/export?format=flagd&', undefined],
  ['the OpenFeature CLI', 'GET', '/openfeature/v0/manifest?', undefined],
] as const)('a misspelled environment of %s is a warning and a hint', heavy, async (_, method, url, body) => {
  const bed = await createWithProduction()
  await bed.send(method, `${url}environment=production`, body)
  expect(await hintsOf(bed)).toEqual([])
  const { status, headers } = await bed.send(method, `${url}environment=prodction`, body)
  expect([status, headers['flags-warning']]).toEqual([200, 'no flag has the environment prodction'])
  const hint = /^no flag has the environment prodction, so applications that use it receive the settings of default/
  expect(await hintsOf(bed)).toEqual([expect.stringMatching(hint)])
})

test('repeated polls of an Unleash SDK with a misspelled environment keep their warning', async () => {
  const { send } = await createWithProduction()
  const url = '/api/client/features?environment=prodction'
  const first = await send('GET', url, undefined, { 'unleash-instanceid': 'a' })
  const headers = { 'unleash-instanceid': 'a', 'if-none-match': String(first.headers.etag) }
  for (let i = 0; i < 3; i++) {
    const next = await send('GET', url, undefined, headers)
    expect([next.status, next.headers['flags-warning']]).toEqual([304, 'no flag has the environment prodction'])
  }
})

test('the hint ends when a flag names the environment, and people who explain a flag cause none', async () => {
  const bed = await createWithProduction()
  await bed.send('GET', '/flags/checkout/explain?environment=qa')
  expect(await hintsOf(bed)).toEqual([])
  await bed.send('GET', '/flags/checkout/evaluate?environment=qa')
  expect(await hintsOf(bed)).toHaveLength(1)
  await bed.send('PATCH', '/flags/checkout', { environments: { qa: { enabled: false } } })
  expect(await hintsOf(bed)).toEqual([])
})

test('reported events, and the results of a flag, have a warning for a misspelled environment', async () => {
  const bed = await createWithProduction()
  const experiment = { control: 'off', events: [{ name: 'buy', kind: 'conversion', better: 'up' }] }
  await bed.send('PATCH', '/flags/checkout', { experiment })
  const results = ['usage', 'experiment', 'guards'].map((name) => ['GET', `/flags/checkout/${name}`] as const)
  const warningOf = async (method: 'GET' | 'POST', url: string, environment: string, body?: object) =>
    (await bed.send(method, `${url}?environment=${environment}`, body)).headers['flags-warning']
  for (const [method, url] of results) {
    expect(await warningOf(method, url, 'production')).toBeUndefined()
    expect(await warningOf(method, url, 'prodction')).toBe('no flag has the environment prodction')
  }
  expect(await hintsOf(bed)).toEqual([])
  const events = { events: [{ event: 'buy', context: { targetingKey: 'user-1' } }] }
  expect(await warningOf('POST', '/track', 'prodction', events)).toBe('no flag has the environment prodction')
  expect(await hintsOf(bed)).toHaveLength(1)
})
