import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { temporaryFolder } from '../cli/temporary-folder.ts'
import { until } from '../sdk/testbed.ts'
import { startNode } from './start-node.ts'

const user = { targetingKey: 'user-4', country: 'DE' }

/** Runs a program of 2e21b59 with the client of a checkout, against a current node. Never adapt it to a later release. */
export async function runClientProgram(root: string): Promise<void> {
  const { FlagsClient, FlagsClientError, diskCache }: typeof import('../../src/sdk/node.ts') = await import(
    join(root, 'src/sdk/node.ts')
  )
  const { call, url, apiKey } = await startNode()
  await call('POST', '/flags', { key: 'new-checkout', rolloutPercentage: 25 })
  const file = join(temporaryFolder(), 'flags.json')
  const options = { urls: [url], apiKey, namespace: 'default', environment: 'default', cache: diskCache(file) }
  const flags = await FlagsClient.connect({ ...options, timeoutMs: 20_000, pollMs: 1_000, staleAfterMs: 3_000 })
  onTestFinished(() => flags.close())
  const changed: string[] = []
  const stop = flags.on('change', (keys) => changed.push(...keys))

  expect(flags.status).toMatchObject({ state: 'ready' })
  expect(flags.keys()).toEqual(['new-checkout'])
  const remote = (await call('GET', '/flags/new-checkout/evaluate?user_id=user-4&country=DE')).json
  const { value, variation, reason } = flags.evaluate('new-checkout', user)
  expect({ value, variation, reason }).toMatchObject({
    value: remote.value,
    variation: remote.variation,
    reason: remote.reason,
  })
  expect([flags.isEnabled('new-checkout', user), flags.getVariation('new-checkout', user)]).toEqual([value, variation])
  expect([flags.getValue('none', user, 10), flags.evaluate('none').errorCode]).toEqual([10, 'FLAG_NOT_FOUND'])

  const next = { enabled: true, metadata: { team: 'a' }, fallthrough: { variation: 'on' } }
  await call('PUT', '/flags/new-checkout', next)
  await until(() => changed.includes('new-checkout') && flags.isEnabled('new-checkout', user))
  expect(flags.getMetadata('new-checkout')).toMatchObject({ team: 'a' })
  const snapshot = JSON.parse(JSON.stringify(flags.snapshot(user)))
  expect(FlagsClient.fromSnapshot(snapshot).isEnabled('new-checkout')).toBe(true)
  flags.track('purchase', user, 9.5)
  stop()
  await flags.close()
  expect(readFileSync(file, 'utf8')).toContain('new-checkout')

  const bootstrap = (await call('GET', '/export')).json
  const offline = await FlagsClient.connect({ bootstrap })
  expect(offline.isEnabled('new-checkout', user)).toBe(true)
  await offline.close()
  expect(new FlagsClientError('TIMEOUT', 'x').code).toBe('TIMEOUT')
  await expect(FlagsClient.connect({})).rejects.toThrow(TypeError)
}
