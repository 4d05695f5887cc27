import { expect, test } from 'vitest'
import { nodeTime } from '../../src/base/node-time.ts'
import type { Readiness } from '../../src/node/readiness/readiness.ts'
import { describeNode, lossSentence } from '../../src/node/status.ts'
import { meterStore } from '../../src/node/telemetry/store-meter.ts'
import { mesh as meshResponse } from '../../src/schemas/node.ts'
import { MemoryStore } from '../../src/storage/memory-store.ts'
import { LoopbackNetwork } from '../support/cluster/loopback-network.ts'
import { createMemoryReplica } from '../support/in-memory/replica.ts'

test('the status lists the node first, then its peers with their replication state, and explains rejected writes', async (context) => {
  const network = new LoopbackNetwork()
  context.onTestFinished(() => network.stop())
  const [self, peer, silent] = await network.startJoined(3)
  if (!self || !peer || !silent) throw new Error('Three nodes were started.')
  const rules = createMemoryReplica(() => undefined)
  rules.pretendPeers([peer.mesh.address])
  const { store, counters } = meterStore(new MemoryStore(), () => 0)
  let failure: string | null = null
  const settings = { 'log-days': '365' }
  const load = { cpuPercent: 3, memoryMb: 90, evaluationsPerSecond: 12 }
  const node = describeNode({
    fencedPeers: () => [],
    id: self.options.nodeId,
    name: 'attic',
    mesh: self.mesh,
    store: { ...store, failure: () => failure },
    storeCounters: counters,
    rules,
    usage: rules,
    propagation: { onPropagated: () => undefined },
    now: () => ({ monotonicMs: performance.now(), wallMs: Date.now() }),
    readiness: { reason: () => null, isCutOff: () => false } as Readiness,
    startup: { isUnconfirmed: () => false },
    hints: () => [],
    certificates: { certificate: null, hints: () => ['certificate'] },
    storageNotice: null,
    outdated: () => [],
    counters: { webhooks: { delivered: 7 }, events: { sent: 8 }, outcomes: { dropped: 9 } },
    nodeStats: {
      own: { version: '0.2.0', featureLevel: 2, load, publicUrl: null, settings: { 'log-days': '90' } },
      of: (id) =>
        id === peer.options.nodeId ? { version: '0.1.0', featureLevel: 0, load, publicUrl: null, settings } : undefined,
    },
  })

  expect(node.hints()).toEqual(['certificate', expect.stringContaining('--log-days differs from that of')])
  failure = 'the disk is full'
  expect(node.hints()[0]).toBe('this node rejects writes: the disk is full')
  failure = null
  context.onTestFinished(() => nodeTime.correct({ trusted: true, offsetMs: 0, correction: null }))
  nodeTime.correct({ trusted: false, offsetMs: -89_011, correction: null })
  expect(node.hints()[0]).toContain('the clock is 89.0 s ahead of the peers, so this node rejects writes')

  const [first, ...others] = node.members()
  expect(first).toMatchObject({ address: self.mesh.address, state: 'alive', root: rules.root(), behindMs: 0 })
  expect(first).toMatchObject({ version: '0.2.0', load, clockOffsetMs: 0 })
  const documented = meshResponse.shape.members.element.strict()
  expect(documented.array().safeParse(node.members()).error).toBeUndefined()
  const byAddress = new Map(others.map((member) => [member.address, member]))
  expect(byAddress.get(peer.mesh.address)).toMatchObject({ root: rules.root(), behindMs: 0 })
  expect(byAddress.get(peer.mesh.address)).toMatchObject({ version: '0.1.0', load })
  expect(byAddress.get(silent.mesh.address)).toMatchObject({ root: '', lastSeenMs: null, behindMs: null })
  expect(byAddress.get(silent.mesh.address)).toMatchObject({ version: null, load: null, clockOffsetMs: null })
  expect(node.counters()).toMatchObject({
    replica_packets_received_total: 0,
    storage_append_failures_total: 0,
    webhooks_delivered_total: 7,
    events_sent_total: 8,
    mesh_dropped_malformed_total: 0,
  })
})

test('the notice about a damaged database names the losses and the file', () => {
  const report = {
    moved: 'flags.db.corrupt-1',
    recordsKept: 7,
    rowsLost: 1,
    pagesLost: 0,
    keysLost: ['flag|default|a'],
  }
  expect(lossSentence({ rescue: report, isLost: false, lacksLog: false })).toBe(
    'the database was damaged: recovered 7 entries, lost 1 rows (flag|default|a) and 0 pages, which peers restore if they have them; the damaged file is flags.db.corrupt-1',
  )
})
