import { expect, test } from 'vitest'
import { featureLevel, leveledFeatures } from '../../src/base/feature-level.ts'
import { createMeshToAsk } from '../cli/mesh-to-ask.ts'
import { livePeer } from '../support/in-memory/node-view.ts'

async function meshWith(...peers: Parameters<typeof livePeer>[0][]) {
  const { run, beds } = await createMeshToAsk()
  beds[0]?.node.members.push(
    ...peers.map((peer, index) => livePeer({ id: `peer-${index}`, version: '0.3.0', ...peer })),
  )
  await run('create', 'a', '--on')
  return run
}

test('this build has all features that it lists', () => {
  expect(Object.values(leveledFeatures).filter(({ level }) => level > featureLevel)).toEqual([])
})

test('a warning names the members that lack the feature, unless they have left or their level is unknown', async () => {
  const run = await meshWith(
    { name: 'old', featureLevel: 0 },
    { name: 'separated', featureLevel: 0, state: 'dead' },
    { name: 'gone', featureLevel: 0, state: 'left' },
    { name: 'joining', featureLevel: null },
    { name: 'recent', featureLevel: 1 },
  )
  expect((await run('key-pattern', '^[a-z]+$')).err).toContain(
    'old (0.3.0), separated (0.3.0) run an earlier release, where key patterns reject no keys: upgrade them',
  )
})

test('other writes and rejected ones do not name earlier members', async () => {
  const run = await meshWith({ featureLevel: 0 })
  expect((await run('keys', 'create', 'ci', '--role', 'write')).err).not.toContain('earlier release')
  expect((await run('off', 'a')).err).toBe('')
  expect(await run('key-pattern', '(')).toMatchObject({ code: 1, err: expect.not.stringContaining('earlier release') })
})

test('--wait warns that a 0.5.0 node can miscount its clients', async () => {
  const run = await meshWith({ name: 'old', version: '0.5.0', featureLevel: 5, state: 'dead' })
  const { err } = await run('off', 'a', '--wait', '--timeout', '1s')
  expect(err).toContain('old (0.5.0) runs an earlier release, where --wait can miss clients')
})

test('a mesh of this release has no hint', async () => {
  const run = await meshWith({ featureLevel })
  expect((await run('members')).out).not.toContain('earlier release')
})
