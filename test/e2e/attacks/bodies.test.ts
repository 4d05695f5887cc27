import { connect, type Socket } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { murmur32 } from '../../../src/base/hashing/hash.ts'
import { bodiesBytesMax } from '../../../src/base/limits.ts'
import { ask, convergence } from '../../support/cluster/api.ts'
import { makeDirectory, type NodeProcess, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { until } from '../../support/cluster/until.ts'
import { heldAtRest, memoryReturns, type SmallNode, startSmallNode, watchNode } from './watch-node.ts'

const meshKey = Buffer.alloc(32, 7).toString('base64')
const adminKey = 'an-admin-key-for-attacks'

/** Starts a node whose heap is too small for 150 bodies of 3.9 MB. */
async function startSmall(env: NodeJS.ProcessEnv = {}): Promise<{ node: SmallNode; cluster: string }> {
  const cluster = uniqueCluster()
  return { node: await startSmallNode(128, { cluster, env }), cluster }
}

interface Flood {
  /** Returns the number of connections that the node has answered or closed. */
  readonly ended: () => number
  /** The first lines of the responses. */
  readonly answers: readonly string[]
}

/** Opens connections that send `head` and then all of `body`, as fast as the node reads it, and stay open. */
function flood(node: NodeProcess, count: number, head: string, body: Buffer): Flood {
  let ended = 0
  const answers: string[] = []
  for (let i = 0; i < count; i++) {
    const socket: Socket = connect(Number(new URL(node.url).port), '127.0.0.1')
    onTestFinished(() => void socket.destroy())
    socket.once('data', (bytes) => answers.push(bytes.toString('latin1').split('\r\n')[0] ?? ''))
    socket.once('close', () => ended++)
    socket.on('error', () => undefined)
    socket.write(head)
    socket.write(body)
  }
  return { ended: () => ended, answers }
}

function bulkHead(bytes: number): string {
  return `POST /mesh/bulk HTTP/1.1\r\nHost: x\r\nContent-Type: application/octet-stream\r\nContent-Length: ${bytes}\r\n\r\n`
}

/** Returns an envelope from `address` with the header of a mesh without a key. The rest is zeros. */
function openEnvelope(cluster: string, address: string, bytes: number): Buffer {
  const envelope = Buffer.alloc(bytes)
  envelope.writeUInt16BE(0x464d, 0)
  envelope.writeUInt8(1, 2)
  envelope.writeUInt8(4, 3)
  envelope.writeUInt32BE(murmur32(cluster), 4)
  envelope.writeUInt8(address.length, 20)
  envelope.write(address, 21, 'latin1')
  return envelope
}

const frameBytes = 3_900_000

async function expectHarmless(node: SmallNode, attack: () => Promise<unknown>, growthMbMax: number): Promise<void> {
  const before = await heldAtRest(node)
  const watch = await watchNode(node)
  await attack()
  const { peakMb } = await watch.stop()
  expect(peakMb).toBeLessThan(before.residentMb + growthMbMax)
  await memoryReturns(node, before)
}

function allEnd({ ended }: Flood, count: number): Promise<boolean> {
  return until(`the node has hung up on all ${count}`, async () => (ended() === count ? true : null))
}

test.each([
  ['garbage, to a mesh with a key', { FLAGS_MESH_KEY: meshKey }, () => Buffer.alloc(frameBytes - 1, 0x41), '400'],
  ['garbage, to a mesh without one', {}, () => Buffer.alloc(frameBytes - 1, 0x41), '400'],
  [
    'what a stranger would send',
    {},
    (cluster: string) => openEnvelope(cluster, '10.1.2.3:7946', frameBytes - 1),
    '503',
  ],
])('150 incomplete frames cause no load: %s', async (_what, env, bodyOf, status) => {
  const { node, cluster } = await startSmall(env)
  let responses: readonly string[] = []
  await expectHarmless(
    node,
    async () => {
      const flooded = flood(node, 150, bulkHead(frameBytes), bodyOf(cluster))
      await allEnd(flooded, 150)
      responses = flooded.answers
    },
    100,
  )
  expect(responses.some((line) => line.includes(` ${status} `))).toBe(true)
})

test('a node accepts frames of its peers while strangers flood it', async () => {
  const { node, cluster } = await startSmall()
  const peer = await startNode({ dataDir: makeDirectory(), cluster })
  await convergence([node, peer])
  const attack = setInterval(() => {
    flood(node, 20, bulkHead(frameBytes), openEnvelope(cluster, '10.1.2.3:7946', frameBytes - 1))
  }, 100)
  onTestFinished(() => clearInterval(attack))
  // Too large for a datagram, so it can only arrive as a frame.
  const ids = Array.from({ length: 5_000 }, (_, i) => `user-${i}`)
  expect((await ask(peer, 'POST', '/segments', { key: 'large', included: ids }))?.status).toBe(201)
  await until('the segment is here', async () =>
    (await ask(node, 'GET', '/segments/large'))?.status === 200 ? true : null,
  )
})

test('endless bodies stay within their budget, with and without a key', async () => {
  const { node } = await startSmall({ FLAGS_ADMIN_KEY: adminKey })
  const body = Buffer.alloc(1_000_000, 0x20)
  const head = (path: string, key = '') =>
    `POST ${path} HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n${key}Content-Length: ${body.length + 1}\r\n\r\n`
  const floods: Flood[] = []
  await expectHarmless(
    node,
    async () => {
      for (const path of ['/flags', '/evaluate', '/no-such-route']) floods.push(flood(node, 150, head(path), body))
      for (const { ended } of floods) await until('all are refused', async () => (ended() === 150 ? true : null))
    },
    150,
  )
  // On a busy machine, some clients are too slow, which the node also reports.
  const rejections = floods.map(({ answers }) => answers.filter((line) => !line.includes(' 408 ')))
  expect(rejections.map((lines) => [...new Set(lines)].join())).toEqual([
    'HTTP/1.1 401 Unauthorized',
    'HTTP/1.1 401 Unauthorized',
    'HTTP/1.1 404 Not Found',
  ])

  const keyed = flood(node, 300, head('/flags', `X-API-Key: ${adminKey}\r\n`), body)
  await until('the share of the key is used up', async () => (keyed.ended() > 0 ? true : null))
  expect(new Set(keyed.answers)).toEqual(new Set(['HTTP/1.1 503 Service Unavailable']))
  await until('only its share is kept', async () =>
    keyed.ended() >= 300 - bodiesBytesMax / 2 / body.length ? true : null,
  )
  const rejected = node.log.filter(({ code, level }) => code === 'OVERLOADED' && level === 'warn')
  expect(rejected.length).toBeGreaterThan(0)
  expect(rejected.length).toBeLessThan(10)
})
