import { expect, test } from 'vitest'
import { readConfig } from '../../src/config/config.ts'
import { sharedSettings } from '../../src/config/shared-settings.ts'
import { NodeStatsTable } from '../../src/counters/node-stats.ts'
import { differingSettings } from '../../src/node/status.ts'

const settingsWith = (...options: string[]) => sharedSettings(readConfig(options, {}))

/** Returns the hints of a node with default settings about peers that published theirs. */
function hintsAbout(published: readonly ReturnType<typeof settingsWith>[], state: 'alive' | 'dead' = 'alive') {
  const work = () => ({ cpuMs: 0, memoryBytes: 0, evaluations: 0 })
  const nodeStatsOf = (run: string, settings?: ReturnType<typeof settingsWith>) =>
    new NodeStatsTable({ run, version: '1.0.0', publicUrl: null, settings, work })
  const own = nodeStatsOf('ffffffff00000001', settingsWith())
  const members = published.map((settings, i) => {
    const id = `${i}`.padStart(16, `${i}`)
    for (const change of nodeStatsOf(`${id.slice(0, 8)}00000001`, settings).flush({ monotonicMs: 0, wallMs: 0 }))
      own.take({ ...change, stamp: '1', seen: '' } as unknown as Parameters<typeof own.take>[0])
    return { id, name: `node-${i}`, address: '', state }
  })
  return differingSettings(own, members)
}

test('a hint names the nodes with other limits of the audit log, because their rulesets never agree', () => {
  const other = settingsWith('--log-entries-max', '2000')
  expect(hintsAbout([other, settingsWith()])).toEqual([
    '--log-entries-max differs from that of node-0: set the same value on all nodes',
  ])
  expect(hintsAbout([other, other, other, other, other])[0]).toContain('node-0, node-1, node-2 and 2 more')
  expect(hintsAbout([other], 'dead')).toEqual([])
})

test('a hint names nodes that accept requests without a key, although this one requires keys', () => {
  const keyed = settingsWith('--admin-key', 'an-admin-key-for-the-tests')
  expect(JSON.stringify(keyed)).not.toContain('for-the-tests')
  expect(hintsAbout([keyed])).toEqual(['--admin-key differs from that of node-0: set the same value on all nodes'])
})

test('the order of --server-namespaces does not matter, and a hint does not name them', () => {
  const [own, other] = [settingsWith('--server-namespaces', 'b,a'), settingsWith('--server-namespaces', 'a,b')]
  expect(own).toEqual(other)
  expect(hintsAbout([own])).toEqual([
    '--server-namespaces differs from that of node-0: set the same value on all nodes',
  ])
})

test('nodes of earlier releases, which publish no settings, cause no hint', () => {
  expect(hintsAbout([undefined as never])).toEqual([])
})
