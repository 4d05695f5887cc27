import { expect, onTestFinished, test } from 'vitest'
import { makeStamp, noStamp, stampWallMsMax, wallMsMax } from '../../../src/crdt/stamp.ts'
import { encodePacket } from '../../../src/replica/wire/wire.ts'
import { ask, convergence, meshOf, metric } from '../../support/cluster/api.ts'
import { makeDirectory, type NodeProcess, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { type RawPeer, startRawPeer } from '../../support/cluster/raw-peer.ts'
import { until } from '../../support/cluster/until.ts'

const yearMs = 365 * 86_400_000
const register = 'flag|default|victim|switch|default'

async function start(): Promise<{ node: NodeProcess; dataDir: string; cluster: string; peer: RawPeer }> {
  const [cluster, dataDir] = [uniqueCluster(), makeDirectory()]
  const node = await startNode({ dataDir, cluster })
  expect((await ask(node, 'POST', '/flags', { key: 'victim', enabled: true }))?.status).toBe(201)
  const peer = await startRawPeer(cluster)
  onTestFinished(() => peer.stop())
  await until('the peer holds what the node holds', async () => (peer.rules.get(register) === undefined ? null : true))
  return { node, dataDir, cluster, peer }
}

/** Sends the register with this stamp in one datagram. The peer takes it too, if it can be merged. */
async function forge(peer: RawPeer, node: NodeProcess, wallMs: number, counter = 65_535): Promise<void> {
  const record = { key: register, stamp: makeStamp(wallMs, counter, 'f'.repeat(16)), seen: noStamp, value: null }
  const packet = encodePacket({
    root: peer.rules.root(),
    wallMs: Date.now(),
    aheadMs: 0,
    durable: true,
    answer: false,
    syncHint: false,
    toAll: false,
    leaving: false,
    farewell: 1,
    others: 0,
    rumors: [{ record, ask: null }],
    announcements: [],
    acks: [],
  })
  const { members } = await meshOf(node)
  const { address = '' } = members.find(({ url }) => url === node.url) ?? {}
  peer.mesh.sendPacket(address, packet)
  peer.replica.onPacket({ monotonicMs: performance.now(), wallMs: Date.now() }, address, packet)
}

/** Returns the keys in the audit log of the last minute, newest first. */
async function loggedNow(node: NodeProcess): Promise<string[]> {
  const at = (ms: number) => new Date(Date.now() + ms).toISOString()
  const response = await ask(node, 'GET', `/audit?from=${at(-60_000)}&to=${at(60_000)}`)
  return ((response?.body.entries ?? []) as { key: string }[]).map(({ key }) => key)
}

function year(version: unknown): number {
  return new Date(Number.parseInt(String(version).slice(0, 12), 16)).getUTCFullYear()
}

test('a datagram with the last possible time is dropped and counted, and writes continue', async () => {
  const { node, peer } = await start()
  await forge(peer, node, wallMsMax)
  await forge(peer, node, stampWallMsMax + 1, 0)
  await until('both are counted', async () =>
    (await metric(node, 'flags_replica_records_malformed_total')) === 2 ? true : null,
  )
  for (const key of ['victim', 'other']) {
    const response = await ask(node, 'PUT', `/flags/${key}`, { key, enabled: true })
    expect([200, 201]).toContain(response?.status)
    expect(year(response?.body.version)).toBe(new Date().getUTCFullYear())
  }
})

test('a register stamped in the year 2199 is written just above it, others by the clock, and a restart changes none of it', async () => {
  const { node, peer, dataDir, cluster } = await start()
  const thisYear = new Date().getUTCFullYear()
  await forge(peer, node, stampWallMsMax - 1_000)
  await until('it is merged and told', async () =>
    (await metric(node, 'flags_replica_stamps_astray_total')) === 1 ? true : null,
  )
  expect(await metric(node, 'flags_clock_lead_seconds')).toBeGreaterThan(100 * 365 * 86_400)
  expect(node.log.find(({ msg }) => msg === 'merged a write from the future')).toMatchObject({
    register,
  })
  // The forged record deleted the switch of the flag. Without a log entry, it takes effect with the next session.
  await until('the flag is missing', async () =>
    (await ask(node, 'GET', '/flags/victim'))?.status === 404 ? true : null,
  )
  expect((await ask(node, 'POST', '/flags', { key: 'unrelated' }))?.body).toSatisfy(
    ({ version }) => year(version) === thisYear,
  )
  expect((await ask(node, 'PUT', '/flags/victim', { key: 'victim', enabled: true }))?.status).toBe(201)
  const again = await ask(node, 'PATCH', '/flags/victim', { enabled: false })
  expect([again?.status, year(again?.body.version)]).toEqual([200, 2199])
  expect((await ask(node, 'POST', '/flags', { key: 'unrelated-too' }))?.body).toSatisfy(
    ({ version }) => year(version) === thisYear,
  )
  // The log is in the order of the authors' wall clocks.
  expect(await loggedNow(node)).toEqual(['unrelated-too', 'victim', 'victim', 'unrelated', 'victim'])

  expect(await node.end('SIGKILL')).toBeNull()
  await peer.stop()
  const restarted = await startNode({ dataDir, cluster })
  expect((await ask(restarted, 'GET', '/flags/victim'))?.body).toMatchObject({ enabled: false })
  const after = await ask(restarted, 'POST', '/flags', { key: 'after' })
  expect([after?.status, year(after?.body.version)]).toEqual([201, thisYear])
})

test('after a member whose clock was a year ahead, healthy nodes date their writes and their log right', async () => {
  const cluster = uniqueCluster()
  const nodes = await Promise.all([0, 1].map(() => startNode({ dataDir: makeDirectory(), cluster })))
  const [first, second] = nodes as [NodeProcess, NodeProcess]
  await convergence(nodes)
  expect((await ask(first, 'POST', '/flags', { key: 'victim', enabled: true }))?.status).toBe(201)
  const peer = await startRawPeer(cluster)
  onTestFinished(() => peer.stop())
  await until('the peer holds it', async () => (peer.rules.get(register) === undefined ? null : true))
  const value = peer.rules.get(register)?.value ?? null
  peer.rules.write({ monotonicMs: performance.now(), wallMs: Date.now() + yearMs }, [{ key: register, value }])
  await until('both nodes have it', async () => {
    const roots = await Promise.all(nodes.map(async (node) => (await ask(node, 'GET', '/health'))?.body.root))
    return roots.every((root) => root === peer.rules.root()) ? true : null
  })
  await peer.stop()
  const thisYear = new Date().getUTCFullYear()
  for (const [i, node] of nodes.entries()) {
    const over = await ask(node, 'PATCH', '/flags/victim', { enabled: i !== 0 })
    expect([over?.status, year(over?.body.version)]).toEqual([200, new Date(Date.now() + yearMs).getUTCFullYear()])
    const other = await ask(node, 'POST', '/flags', { key: `other-${i}` })
    expect([other?.status, year(other?.body.version)]).toEqual([201, thisYear])
    await until('the other node has it', async () =>
      (await ask(node === first ? second : first, 'GET', `/flags/other-${i}`))?.status === 200 ? true : null,
    )
  }
  expect(await loggedNow(second)).toEqual(['other-1', 'victim', 'other-0', 'victim', 'victim'])
})
