import { expect, onTestFinished, test, vi } from 'vitest'
import { pollingClientsMax } from '../../src/base/limits.ts'
import type { Poll } from '../../src/receipts/client.ts'
import { PollingClients } from '../../src/receipts/polling-clients.ts'

test('a crowd of visitors does not push out a service, and is reported until it has left', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const clients = new PollingClients()
  const poll = (id: string) =>
    clients.add(id, id, { description: { address: id }, startedMs: performance.now() } as Poll)
  poll('service')
  for (let i = 0; i < pollingClientsMax; i++) poll(`visitor-${i}`)
  expect([clients.has('service'), clients.live().length, clients.hasUnlisted]).toEqual([true, pollingClientsMax, true])

  vi.advanceTimersByTime(61_000)
  poll('service')
  poll('newcomer')
  expect([clients.live().map(({ id }) => id), clients.hasUnlisted]).toEqual([['service', 'newcomer'], false])
})
