// @module-tag heavy
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { flagBytesMax, registerValueBytesMax } from '../../src/base/limits.ts'
import { parseFlag } from '../../src/evaluation/compile/check/parse.ts'
import { splitFlag } from '../../src/evaluation/ruleset/registers.ts'
import { ask, convergence, metric, rootOf } from '../support/cluster/api.ts'
import { startEvaluations } from '../support/cluster/evaluation-load.ts'
import { makeDirectory, type NodeProcess, startNode, uniqueCluster } from '../support/cluster/node-process.ts'
import { type RawPeer, startRawPeer } from '../support/cluster/raw-peer.ts'
import { until } from '../support/cluster/until.ts'

/** Permitted memory growth of a node after a flood of writes. A leak would take several times as much. */
const growthBytesMax = 150 * 1024 * 1024

const cluster = uniqueCluster()
const nodes = await Promise.all([0, 1, 2].map(() => startNode({ dataDir: makeDirectory(afterAll), cluster }, afterAll)))
await convergence(nodes)
await ask(node(0), 'POST', '/flags', { key: 'sound', enabled: true })
await convergence(nodes)

async function startPeer(): Promise<RawPeer> {
  const peer = await startRawPeer(cluster)
  onTestFinished(() => peer.stop())
  await until('the peer has met all', async () => (peer.rules.peers().length >= nodes.length ? true : null))
  await agreement(peer)
  return peer
}

function node(index: number): NodeProcess {
  return nodes[index] as NodeProcess
}

/** Waits until every node holds the same registers as the peer. */
function agreement(peer: RawPeer): Promise<true> {
  return until('all have what the peer wrote', async () => {
    const roots = new Set(await Promise.all(nodes.map(rootOf)))
    return roots.size === 1 && roots.has(peer.rules.root()) ? true : null
  })
}

async function evaluations(key: string): Promise<unknown[]> {
  const responses = await Promise.all(
    nodes.map((one) => ask(one, 'POST', '/evaluate', { flagKey: key, default: 'none' })),
  )
  return responses.map((response) => response?.body)
}

function flagCounts(): Promise<number[]> {
  return Promise.all(nodes.map((one) => metric(one, 'flags_ruleset_flags')))
}

function residentBytes(): Promise<number[]> {
  return Promise.all(nodes.map((one) => metric(one, 'process_resident_memory_bytes')))
}

function registersOf(key: string, more: object = {}): { key: string; value: Uint8Array | null }[] {
  const flag = parseFlag('default', { key, enabled: true, ...more })
  return splitFlag(flag, { birth: '', ended: '', by: 'a test' })
}

/** Returns the registers of a flag, with another value for one part. */
function withPart(key: string, part: string, value: string | Uint8Array): { key: string; value: Uint8Array | null }[] {
  return registersOf(key).map((register) =>
    register.key.includes(`|${part}`) ? { ...register, value: Buffer.from(value) } : register,
  )
}

function envelope(data: unknown, schema = 1): string {
  return JSON.stringify({ schema, birth: '', ended: '', data })
}

test('an invalid register affects only its flag, equally on every node', async () => {
  const peer = await startPeer()
  const deep = '['.repeat(10_000) + ']'.repeat(10_000)
  const senseless = {
    'no-json': withPart('no-json', 'definition', Buffer.from([0xff, 0xfe, 0x00, 0x80])),
    'no-register': withPart('no-register', 'definition', '"hello"'),
    'wrong-shape': withPart('wrong-shape', 'definition', envelope({ type: 7, variations: 'on' })),
    'too-deep': withPart('too-deep', 'targeting|default', envelope(JSON.parse(`{"rules":${deep}}`))),
    'lost-variation': withPart('lost-variation', 'targeting|default', envelope({ fallthrough: { variation: 'gone' } })),
    'bad-pattern': withPart(
      'bad-pattern',
      'targeting|default',
      envelope({
        rules: [{ id: 'r', if: { attribute: 'a', op: 'matches', values: ['(?<=x)('] }, serve: { variation: 'on' } }],
      }),
    ),
    huge: withPart('huge', 'definition', Buffer.alloc(registerValueBytesMax, 0x7b)),
  }
  const load = startEvaluations(nodes, 'sound')
  for (const registers of Object.values(senseless)) peer.write(registers)
  peer.write([
    { key: 'flag|default', value: Buffer.from('x') },
    { key: '\u0000|||', value: Buffer.from('{}') },
  ])
  await agreement(peer)

  for (const key of Object.keys(senseless)) {
    const [first, ...others] = await evaluations(key)
    expect(first).toMatchObject({ value: 'none' })
    for (const other of others) expect(other).toEqual(first)
  }
  for (const one of nodes) expect(await metric(one, 'flags_ruleset_faults')).toBeGreaterThanOrEqual(5)
  for (const response of await evaluations('sound')) expect(response).toMatchObject({ value: true, reason: 'STATIC' })
  expect((await load.stop()).failures).toEqual([])
  // The owner of the flag can repair it.
  const mended = await ask(node(1), 'PUT', '/flags/wrong-shape', { key: 'wrong-shape', enabled: true })
  expect([200, 201]).toContain(mended?.status)
  await agreement(peer)
  for (const response of await evaluations('wrong-shape'))
    expect(response).toMatchObject({ value: true, reason: 'STATIC' })
})

test('a register of a newer schema is passed on as it is, and nodes answer from the last form that they understood', async () => {
  expect((await ask(node(0), 'POST', '/flags', { key: 'upgraded', enabled: true }))?.status).toBe(201)
  const peer = await startPeer()
  const newer = Buffer.from(envelope({ type: 'quantum', superpositions: [] }, 99))
  peer.write([{ key: 'flag|default|upgraded|definition', value: newer }])
  await agreement(peer)
  for (const response of await evaluations('upgraded'))
    expect(response).toMatchObject({ value: true, reason: 'STATIC' })
  // A peer that joins later gets the exact bytes from nodes that cannot read them.
  await peer.stop()
  const late = await startRawPeer(cluster)
  onTestFinished(() => late.stop())
  await until('the later peer has it', async () =>
    Buffer.from(late.rules.get('flag|default|upgraded|definition')?.value ?? []).equals(newer) ? true : null,
  )
})

test('flags of 64 KiB reach all nodes while evaluations continue', async () => {
  const [before = 0] = await flagCounts()
  const load = startEvaluations(nodes, 'sound')
  const large = { key: 'large', variations: { on: 'x'.repeat(flagBytesMax - 1_000), off: '' }, type: 'string' }
  const responses = await Promise.all(
    Array.from({ length: 30 }, (_, i) => ask(node(i % 3), 'POST', '/flags', { ...large, key: `large-${i}` })),
  )
  expect(responses.map((response) => response?.status)).toEqual(Array.from({ length: 30 }, () => 201))
  expect((await ask(node(0), 'POST', '/flags', { ...large, owner: 'x'.repeat(2_000) }))?.status).toBe(400)
  await convergence(nodes)
  expect(await flagCounts()).toEqual(nodes.map(() => before + 30))
  expect((await load.stop()).failures).toEqual([])
})

test('1,000 concurrent flags reach every node while all evaluate', async () => {
  const [before = 0] = await flagCounts()
  const load = startEvaluations(nodes, 'sound')
  const flags = Array.from({ length: 1_000 }, (_, i) => ({ key: `flag-${i}`, rolloutPercentage: i % 100 }))
  expect((await ask(node(0), 'POST', '/import', { flags, segments: [] }))?.status).toBe(200)
  await until('all roots are equal', async () => {
    const roots = new Set(await Promise.all(nodes.map(rootOf)))
    return roots.size === 1 ? true : null
  })
  expect(await flagCounts()).toEqual(nodes.map(() => before + 1_000))
  expect((await load.stop()).failures).toEqual([])
})

test('1,000 changes of a flag per second fail no evaluations and use memory only temporarily', async () => {
  const peer = await startPeer()
  peer.write(registersOf('hot'))
  await agreement(peer)
  const before = await residentBytes()
  const packetsBefore = await Promise.all(nodes.map((one) => metric(one, 'flags_replica_packets_sent_total')))
  const load = startEvaluations(nodes, 'sound')
  const startedMs = performance.now()
  let written = 0
  while (written < 2_000) {
    // Catches up on the writes that became due during the pause, but not more than the peer can queue.
    const due = Math.min(performance.now() - startedMs, written + 100)
    while (written < due) {
      const value = Buffer.from(envelope({ enabled: written++ % 2 === 0 }))
      peer.write([{ key: 'flag|default|hot|switch|default', value }])
    }
    await delay(10)
  }
  await agreement(peer)
  expect((await load.stop()).failures).toEqual([])
  const hot = await evaluations('hot')
  expect(new Set(hot.map((response) => JSON.stringify(response))).size).toBe(1)
  // Newer values replace older ones in the outbox, so there are far fewer packets than changes times peers.
  const packets = await Promise.all(nodes.map((one) => metric(one, 'flags_replica_packets_sent_total')))
  for (const [i, sent] of packets.entries()) expect(sent - (packetsBefore[i] ?? 0)).toBeLessThan(written)
  const after = await residentBytes()
  for (const [i, bytes] of after.entries()) expect(bytes - (before[i] ?? 0)).toBeLessThan(growthBytesMax)
})
