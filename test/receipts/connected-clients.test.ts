import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { pollerOf } from '../../src/receipts/client.ts'
import { ConnectedClients } from '../../src/receipts/connected-clients.ts'
import { StreamClient } from '../../src/receipts/stream-client.ts'

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'performance'] }))
afterEach(() => void vi.useRealTimers())

function connectClient() {
  const description = { namespace: 'n', environment: 'e', kind: 'FlagsClient', name: 'shop', address: '::1' } as const
  const clients = new ConnectedClients(() => undefined)
  const open = () => clients.addStream(new StreamClient(description, true), 'shop')
  const poll = { id: pollerOf(description, 'shop'), description, program: 'shop', statedIntervalMs: undefined }
  const close = open()
  vi.advanceTimersByTime(60_000)
  return {
    open,
    close,
    load: () => clients.polled({ ...poll, isUnchanged: true, startedMs: performance.now() }),
    ask: () => void clients.ask(performance.now()),
    countAfter(ms: number) {
      vi.advanceTimersByTime(ms)
      const { confirmed, expected, unknown } = clients.count(description, 0, () => false)
      return confirmed + expected + unknown
    },
  }
}

test('a client that was cut off counts until its longest wait for a new attempt is over', () => {
  const { ask, close, countAfter } = connectClient()
  ask()
  vi.advanceTimersByTime(2_000)
  close()
  expect([countAfter(31_000), countAfter(5_000)]).toEqual([1, 0])
})

test('a client that ends just after a question does not delay the receipt for long', () => {
  const { ask, close, countAfter } = connectClient()
  ask()
  close()
  expect(countAfter(3_000)).toBe(0)
})

test('a client that returns before the node notices the end of its stream soon counts once', () => {
  const { ask, open, close, countAfter } = connectClient()
  ask()
  vi.advanceTimersByTime(2_000)
  open()
  close()
  expect(countAfter(3_000)).toBe(1)
})

test.each([
  ['load', 'open'],
  ['open', 'load'],
] as const)('a client that reconnects counts once: %s, then %s', (first, second) => {
  const client = connectClient()
  for (const step of ['close', first, second] as const) {
    client[step]()
    expect(client.countAfter(10)).toBe(1)
  }
})

test.each(['old', 'new'])(
  'a client that was cut off still counts if its next stream ends too, the %s one first',
  (first) => {
    const { ask, open, close, countAfter } = connectClient()
    ask()
    vi.advanceTimersByTime(2_000)
    const closeNew = open()
    for (const end of first === 'old' ? [close, closeNew] : [closeNew, close]) end()
    expect(countAfter(31_000)).toBe(1)
  },
)
