import { expect, onTestFinished, test, vi } from 'vitest'
import { createMeshToAsk } from '../../cli/mesh-to-ask.ts'
import { adminKey } from '../../http/access-keys.ts'
import { heavy } from '../../support/heavy.ts'

const fetchUnleash = ['GET', '/api/client/features', undefined] as const
const fetchGoff = ['POST', '/v1/flag/configuration', {}] as const

test.each([
  ['a LaunchDarkly server SDK', false, [['GET', '/ld/sdk/latest-all', undefined]]],
  ['a flagd provider', false, [['GET', '/export?format=flagd', undefined]]],
  ['a silent Unleash SDK', false, [fetchUnleash]],
  ['a silent GO Feature Flag provider', false, [fetchGoff]],
  ['an Unleash SDK that reports', true, [fetchUnleash, ['POST', '/api/client/metrics', {}]]],
  ['a GO Feature Flag provider that reports', true, [fetchGoff, ['POST', '/v1/data/collector', {}]]],
  ['an SDK in another namespace', true, [['GET', '/ld/sdk/latest-all?namespace=shop', undefined]]],
] as const)('with %s, a flag without counts is removable: %s', heavy, async (_, isRemovable, requests) => {
  // Any setting gets us a new node. A reused one would remember the SDKs of earlier tests.
  const mesh = await createMeshToAsk(0, { corsOrigins: ['*'] })
  const run = (line: string) => mesh.run(...line.split(' '))
  await run('create pay')
  for (const [method, path, body] of requests)
    expect((await mesh.beds[0]!.as(adminKey, method, path, body)).status).toBeLessThan(300)
  onTestFinished(() => void vi.useRealTimers())
  vi.setSystemTime(Date.now() + 9 * 86_400_000)
  expect((await run('stale --days 7')).out).toMatch(
    isRemovable ? /never .* flags-mesh delete pay/ : /unknown .* check whether/,
  )
  expect((await run('usage pay')).out.includes('not counted')).toBe(!isRemovable)
  expect((await run('delete pay --yes')).err.includes('not counted')).toBe(!isRemovable)
})
