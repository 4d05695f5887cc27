import { expect, test } from 'vitest'
import { overridesFrom } from '../../src/sdk/index.ts'
import { createMemoryUsage } from '../support/in-memory/usage.ts'
import { connect, startTestbed } from './testbed.ts'

const flags = [
  { key: 'new-checkout', variations: { on: true, off: false }, enabled: false, offVariation: 'off' },
  { key: 'limit', type: 'number', variations: { low: 1, high: 9 }, enabled: true, fallthrough: { variation: 'low' } },
] as never

test('an override selects a variation in one client only', async () => {
  const overrides = overridesFrom('?page=2&flags=new-checkout:on,limit:none,unknown:on')
  expect(overrides).toEqual({ 'new-checkout': 'on', limit: 'none', unknown: 'on' })
  const client = await connect({ bootstrap: { flags }, overrides })
  expect(client.evaluate('new-checkout')).toEqual({ value: true, variation: 'on', reason: 'STATIC', forced: true })
  expect(client.getValue('limit')).toBe(1)
  expect(client.evaluate('unknown').errorCode).toBe('FLAG_NOT_FOUND')
  for (const search of ['', '?flags=', '?flags=a', '?flags=:on,%']) expect(overridesFrom(search)).toEqual({})
})

test('an override also applies to the flags that depend on it', async () => {
  const off = { enabled: true, variations: { on: true, off: false }, offVariation: 'off' }
  const bootstrap = {
    flags: [
      { ...off, key: 'cart', fallthrough: { variation: 'off' } },
      {
        ...off,
        key: 'banner',
        fallthrough: { variation: 'on' },
        prerequisites: [{ flag: 'cart', variations: ['on'] }],
      },
      {
        ...off,
        key: 'hint',
        fallthrough: { variation: 'off' },
        rules: [{ if: { flag: 'cart', variations: ['on'] }, serve: { variation: 'on' } }],
      },
    ],
  }
  const values = async (overrides: Record<string, string>) => {
    const client = await connect({ bootstrap, overrides })
    return ['cart', 'banner', 'hint'].map((key) => client.isEnabled(key))
  }
  expect(await values({})).toEqual([false, false, false])
  expect(await values({ cart: 'on' })).toEqual([true, true, true])
  expect(await values({ cart: 'on', hint: 'off' })).toEqual([true, true, false])
})

test('overrides have no effect in production', async () => {
  const of = async (environment: string) =>
    (await connect({ bootstrap: { flags }, overrides: { 'new-checkout': 'on' }, environment })).isEnabled(
      'new-checkout',
    )
  expect([await of('production'), await of('eu-prod'), await of('pre-prod')]).toEqual([false, false, true])
})

test('usage lists forced evaluations separately', async () => {
  const usage = createMemoryUsage()
  const { send, url } = await startTestbed({}, { usage })
  await send('POST', '/flags', flags[0])
  const client = await connect({ urls: [url], overrides: { 'new-checkout': 'on' } })
  client.isEnabled('new-checkout')
  await client.flush()
  const rows = usage.evaluations.pending({ monotonicMs: performance.now(), wallMs: Date.now() })
  expect(rows.map(({ cell, count }) => [cell.variation, count])).toContainEqual(['on (forced)', 1])
})
