import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { identifyPoller } from '../../src/receipts/client.ts'
import { ClientPeers } from '../../src/receipts/client-peers.ts'
import { ConnectedClients } from '../../src/receipts/connected-clients.ts'
import type { Inquiry } from '../../src/receipts/inquiry.ts'
import { StreamClient } from '../../src/receipts/stream-client.ts'

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'performance', 'Date'] }))
afterEach(() => void vi.useRealTimers())

function connectClient() {
  const description = { namespace: 'n', environment: 'e', kind: 'FlagsClient', name: 'shop', address: '::1' } as const
  const clients = new ConnectedClients(
    () => undefined,
    new ClientPeers({ peers: () => [], ask: async () => undefined }),
  )
  const open = (id?: string) => clients.addStream(new StreamClient(description, true), 'shop', id ? { id } : undefined)
  const poll = { id: identifyPoller(description, 'shop'), description, program: 'shop', statedIntervalMs: undefined }
  const close = open()
  vi.advanceTimersByTime(60_000)
  return {
    clients,
    open,
    close,
    load: () => clients.polled({ ...poll, isUnchanged: true, startedMs: performance.now() }),
    pollAs: (id: string) => clients.polled({ ...poll, identity: { id }, isUnchanged: false, startedMs: 0 }),
    ask: () => void clients.ask(performance.now()),
    async countAfter(ms: number) {
      vi.advanceTimersByTime(ms)
      return (await clients.list(description, 0)).length
    },
  }
}

test('a client that was cut off counts until its longest wait for a new attempt is over', async () => {
  const { ask, close, countAfter } = connectClient()
  ask()
  vi.advanceTimersByTime(2_000)
  close()
  expect([await countAfter(31_000), await countAfter(5_000)]).toEqual([1, 0])
})

test('a client that ends just after a question does not delay the receipt for long', async () => {
  const { ask, close, countAfter } = connectClient()
  ask()
  close()
  expect(await countAfter(3_000)).toBe(0)
})

test('a client that returns before the node notices the end of its stream soon counts once', async () => {
  const { ask, open, close, countAfter } = connectClient()
  ask()
  vi.advanceTimersByTime(2_000)
  open()
  close()
  expect(await countAfter(3_000)).toBe(1)
})

test.each([
  ['load', 'open'],
  ['open', 'load'],
] as const)('a client that reconnects counts once: %s, then %s', async (first, second) => {
  const client = connectClient()
  for (const step of ['close', first, second] as const) {
    client[step]()
    expect(await client.countAfter(10)).toBe(1)
  }
})

test.each(['old', 'new'])(
  'a client that was cut off still counts if its next stream ends too, the %s one first',
  async (first) => {
    const { ask, open, close, countAfter } = connectClient()
    ask()
    vi.advanceTimersByTime(2_000)
    const closeNew = open()
    for (const end of first === 'old' ? [close, closeNew] : [closeNew, close]) end()
    expect(await countAfter(31_000)).toBe(1)
  },
)

test('a silent stream stops counting only when the same client has a newer one', async () => {
  const { ask, open, countAfter } = connectClient()
  const close = open('a')
  ask()
  vi.advanceTimersByTime(2_000)
  open('b')
  expect(await countAfter(0)).toBe(3)
  open('a')
  expect(await countAfter(0)).toBe(3)
  close()
  expect(await countAfter(0)).toBe(3)
})

test('a polling client counts next to the streams of its host, until it opens its own', async () => {
  const { pollAs, open, countAfter } = connectClient()
  pollAs('a')
  open('b')
  expect(await countAfter(0)).toBe(3)
  open('a')
  expect(await countAfter(0)).toBe(3)
})

test('only its own stream at another node takes over a polling client', () => {
  const [polled, other] = [connectClient(), connectClient()]
  polled.pollAs('a')
  const inquiries = [...polled.clients.groups()].flatMap(([, , , , traces = []]) => traces as readonly Inquiry[])
  const askOther = () => inquiries.filter(([kind]) => kind === 'poll').flatMap((one) => other.clients.respond(one))
  other.open('b')
  expect(askOther()).toEqual([])
  other.open('a')
  expect(askOther()).toEqual([1])
})
