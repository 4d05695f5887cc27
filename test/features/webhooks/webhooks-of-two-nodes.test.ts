import { expect, test, vi } from 'vitest'
import { parseFlag } from '../../../src/evaluation/compile/check/parse.ts'
import { writeAs } from '../../support/write-as.ts'
import { approvalsOf } from '../approvals/approvals-of.ts'
import { webhooksOf } from './memory-webhooks.ts'
import { receive } from './receiver.ts'
import { connectWebhooks } from './webhooks-testbed.ts'

const actor = { id: 'anonymous', name: 'anonymous', from: '127.0.0.1' }

test('two nodes deliver a change once, also after the second node could have taken over', async () => {
  const { received, url } = await receive(() => [200])
  const { catalog, replica, nodes } = connectWebhooks(2)
  await webhooksOf(catalog).create({ url, events: ['flag.changed'] }, writeAs(actor))
  await catalog.flags.create('default', { key: 'new-checkout' }, writeAs(actor))
  const keys = Array.from(replica.records(), ({ key }) => key)
  for (const node of nodes) node.onEvent({ type: 'changed', keys, local: true })
  await expect.poll(() => nodes.map(({ waiting }) => waiting()), { interval: 1 }).toEqual([1, 1])
  const allDone = () => {
    vi.advanceTimersByTime(1_000)
    return nodes.every(({ waiting }) => waiting() === 0)
  }
  await expect.poll(allDone, { interval: 5 }).toBe(true)
  expect(received).toHaveLength(1)
})

test('a webhook receives a scheduled change whose time passes while the write is being stored', async () => {
  const { received, url } = await receive(() => [200])
  const { catalog, replica, nodes } = connectWebhooks(1)
  await webhooksOf(catalog).create({ url, events: ['flag.changed'] }, writeAs(actor))
  const atMs = Date.now() + 10
  const { write } = replica
  vi.spyOn(replica, 'write').mockImplementationOnce((...change) => {
    const ticket = write(...change)
    vi.setSystemTime(atMs + 10)
    return ticket
  })
  const switchSchedule = [{ at: new Date(atMs).toISOString(), enabled: true }]
  await catalog.flags.create('default', { key: 'sale', enabled: false, switchSchedule }, writeAs(actor))
  await expect.poll(nodes[0]!.waiting, { interval: 1 }).toBe(1)
  vi.advanceTimersByTime(1_000)
  await expect.poll(() => received.length).toBe(1)
  expect(JSON.parse(received[0]!.body)).toMatchObject({
    timestamp: new Date(atMs).toISOString(),
    data: { key: 'sale', actor: 'schedule', reason: 'The schedule turned the flag on.' },
  })
})

test('a webhook receives a message when a proposal expires, also if another change is proposed then', async () => {
  const { received, url } = await receive(() => [200])
  const { catalog, nodes } = connectWebhooks(2)
  await webhooksOf(catalog).create({ url, events: ['proposal.changed'] }, writeAs(actor))
  const propose = (key: string) => {
    const change = { kind: 'flag', namespace: 'default', key, before: null, after: { key } } as const
    return approvalsOf(catalog).proposals.propose([change], { ...writeAs(actor), reason: 'for the sale' })
  }
  const { id } = await propose('sale')
  vi.setSystemTime(Date.now() + 30 * 86_400_000 + 1_000)
  await propose('other')
  vi.advanceTimersByTime(3_600_000)
  const allDone = () => {
    vi.advanceTimersByTime(1_000)
    return received.length > 0 && nodes.every(({ waiting }) => waiting() === 0)
  }
  await expect.poll(allDone, { interval: 5 }).toBe(true)
  expect(received).toHaveLength(1)
  expect(JSON.parse(received[0]!.body)).toMatchObject({
    type: 'proposal.changed',
    data: { key: id, change: 'expired', reason: expect.stringContaining('anonymous proposed it: for the sale') },
  })
})

test.each(['event', 'slack', 'teams'] as const)(
  'the %s message about a new proposal says who it affects',
  async (format) => {
    const { received, url } = await receive(() => [200])
    const { catalog, replica, nodes } = connectWebhooks(1)
    await webhooksOf(catalog).create({ url, format, events: ['proposal.changed'] }, writeAs(actor))
    const after = parseFlag('default', { key: 'sale', rolloutPercentage: 25 })
    const change = { kind: 'flag', namespace: 'default', key: 'sale', before: null, after } as const
    await approvalsOf(catalog).proposals.propose([change], writeAs(actor))
    nodes[0]!.onEvent({ type: 'changed', keys: Array.from(replica.records(), ({ key }) => key), local: true })
    const readMessage = () => {
      vi.advanceTimersByTime(1_000)
      return received[0]?.body ?? ''
    }
    await expect.poll(readMessage, { interval: 5 }).toMatch(/sale in default.*25% of users gain the feature/)
  },
)
