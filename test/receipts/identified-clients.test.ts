import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import type { ClientScope } from '../../src/counters/client-census.ts'
import { ClientPeers } from '../../src/receipts/client-peers.ts'
import { ConnectedClients } from '../../src/receipts/connected-clients.ts'
import { StreamClient } from '../../src/receipts/stream-client.ts'

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'performance', 'Date'] }))
afterEach(() => void vi.useRealTimers())

const description = { namespace: 'n', environment: 'e', kind: 'FlagsClient', name: 'shop', address: '::1' } as const

/** Two nodes, whose clients all run on one host. */
function createNodes(saysGoodbye = true, isProxied = true, sendsId = true) {
  const identify = (id: string) => (sendsId ? { id, saysGoodbye, isProxied } : undefined)
  const createNode = (peer: 0 | 1): ConnectedClients =>
    new ConnectedClients(
      () => undefined,
      new ClientPeers({
        peers: () => [{ id: 'peer', address: 'peer' }],
        ask: async (_address, asked) => 'inquiries' in asked && asked.inquiries.map((one) => nodes[peer].respond(one)),
      }),
    )
  const nodes = [createNode(1), createNode(0)] as const
  return {
    nodes,
    open(node: 0 | 1, id = 'a') {
      vi.advanceTimersByTime(10)
      return nodes[node].addStream(new StreamClient(description, true), 'shop', identify(id))
    },
    poll(node: 0 | 1) {
      vi.advanceTimersByTime(10)
      const poll = { id: 'shop', program: 'shop', description, isUnchanged: false, statedIntervalMs: 5_000 }
      nodes[node].polled({ ...poll, identity: identify('a'), startedMs: performance.now() })
    },
    async countLostAfter(ms: number, sinceMs = Number.POSITIVE_INFINITY, scope: ClientScope = description) {
      vi.advanceTimersByTime(ms)
      return (await Promise.all(nodes.map((node) => node.listLost(scope, sinceMs)))).flat().length
    },
    async listAfter(ms: number) {
      vi.advanceTimersByTime(ms)
      return (await Promise.all(nodes.map((node) => node.list(description, 0)))).flat()
    },
  }
}

test.each([
  ['open', 3_000],
  ['poll', 10_000],
] as const)('a process that exits behind a proxy is soon listed as lost: %s', async (contact, keptMs) => {
  const mesh = createNodes()
  mesh[contact](0)?.()
  expect(await mesh.listAfter(keptMs - 1)).toHaveLength(1)
  expect(await mesh.listAfter(2)).toHaveLength(0)
  expect(await mesh.countLostAfter(0)).toBe(1)
})

describe.each([0, 1] as const)('after contact with node 0, at node %i', (node) => {
  test.each(['open', 'poll'] as const)('a goodbye removes the client at once: %s', async (contact) => {
    const mesh = createNodes()
    mesh[contact](0)?.()
    mesh.nodes[node].answer('goodbye:b')
    expect(await mesh.listAfter(0)).toHaveLength(1)
    mesh.nodes[node].answer('goodbye:a')
    expect(await mesh.listAfter(0)).toHaveLength(0)
    expect(await mesh.countLostAfter(130_000)).toBe(0)
  })

  test('another process does not stand in for the client', async () => {
    const { open, poll, listAfter } = createNodes()
    open(0)()
    open(node, 'b')
    expect(await listAfter(0)).toHaveLength(2)
    poll(1)
    expect(await listAfter(0)).toHaveLength(2)
  })

  test('a poll replaces the stream that a proxy buffers', async () => {
    const { nodes, open, poll, listAfter } = createNodes()
    const close = open(0)
    void nodes[0].ask(performance.now())
    poll(node)
    const polled = [{ currentMs: performance.now() }]
    expect(await listAfter(2_000)).toMatchObject(polled)
    close()
    expect(await listAfter(0)).toMatchObject(polled)
  })

  test('an expired poll does not hide a stream that is cut later', async () => {
    const { open, poll, listAfter } = createNodes()
    const close = open(0)
    poll(node)
    vi.advanceTimersByTime(200_000)
    close()
    expect(await listAfter(2_000)).toHaveLength(1)
  })

  test.each([
    ['closed browser tab', false, true],
    ['killed process without a proxy', true, false],
  ])('a %s counts for only three seconds', async (_, saysGoodbye, isProxied) => {
    const { open, poll, listAfter } = createNodes(saysGoodbye, isProxied)
    poll(0)
    open(node)()
    expect(await listAfter(0)).toHaveLength(1)
    expect(await listAfter(3_000)).toHaveLength(0)
  })
})

describe.each([
  ['server behind a proxy', true, true],
  ['browser', false, true],
  ['client without an id', false, false],
])('a %s', (_, saysGoodbye, sendsId) => {
  test.each(['open', 'poll'] as const)('is lost for a day after it stops counting: %s', async (contact) => {
    const mesh = createNodes(saysGoodbye, true, sendsId)
    mesh[contact](0)?.()
    expect(await mesh.countLostAfter(0)).toBe(0)
    expect(await mesh.countLostAfter(130_000)).toBe(1)
    expect(await mesh.countLostAfter(0, undefined, { namespace: 'other' })).toBe(0)
    expect(await mesh.countLostAfter(86_000_000)).toBe(1)
    expect(await mesh.countLostAfter(400_000)).toBe(0)
  })

  test.each([0, 1] as const)('that returns to node %i accounts for one lost client', async (node) => {
    const { open, countLostAfter } = createNodes(saysGoodbye, true, sendsId)
    for (const close of [open(0), open(0, 'b')]) close()
    expect(await countLostAfter(130_000)).toBe(2)
    open(node)
    expect(await countLostAfter(0)).toBe(1)
  })

  test('that polled several nodes is lost once, and only for later changes', async () => {
    const { poll, countLostAfter } = createNodes(saysGoodbye, true, sendsId)
    poll(0)
    poll(1)
    const polledMs = performance.now()
    expect(await countLostAfter(130_000)).toBe(1)
    expect(await countLostAfter(0, polledMs)).toBe(0)
  })
})
