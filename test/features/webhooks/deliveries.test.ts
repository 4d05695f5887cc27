import { pino } from 'pino'
import { Webhook } from 'standardwebhooks'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { deliveriesMax } from '../../../src/base/limits.ts'
import { runAtOnce } from '../../../src/base/pauses/steps.ts'
import type { RegisterChange } from '../../../src/base/register.ts'
import type { LogEntry } from '../../../src/catalog/audit-log/log-entry.ts'
import { withScheduled } from '../../../src/catalog/audit-log/scheduled-entries.ts'
import { Deliveries } from '../../../src/features/webhooks/deliveries.ts'
import { DeliveryMarks } from '../../../src/features/webhooks/delivery-marks.ts'
import { goneStatus } from '../../conformance/contracts/standard-webhooks.ts'
import { heavy } from '../../support/heavy.ts'
import { createMemoryCatalog } from '../../support/in-memory/catalog.ts'
import { writeAs } from '../../support/write-as.ts'
import { webhooksOf } from './memory-webhooks.ts'
import { receive } from './receiver.ts'

const actor = { id: 'anonymous', name: 'anonymous', from: '127.0.0.1' }

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date', 'setInterval', 'clearInterval'] })
})
afterEach(() => {
  vi.useRealTimers()
})

/** Creates nodes with the same webhook, in the order of their ranks. They receive each other's marks immediately. */
async function nodesWith(
  url: string,
  count: number,
  logger = pino({ level: 'silent' }),
  reaches: (index: number) => boolean = () => true,
) {
  const { catalog } = createMemoryCatalog()
  const { secret, hook } = await webhooksOf(catalog).create({ url, events: ['flag.changed'] }, writeAs(actor))
  const marks: DeliveryMarks[] = []
  for (let index = 0; index < count; index++) {
    const publish = (changes: readonly RegisterChange[]) => {
      for (const { key, value } of changes) for (const other of marks) other.take(key, value)
    }
    marks.push(new DeliveryMarks({ run: `run${index}`, publish, monotonicMs: () => Date.now() }))
  }
  const nodes = marks.map((own, index) => {
    const shared = { hooks: webhooksOf(catalog), log: catalog.log, pageUrl: null, logger }
    const deps = { ...shared, marks: own, allowPrivate: reaches(index) }
    const deliveries = new Deliveries({ ...deps, rank: () => index })
    deliveries.start()
    onTestFinished(() => deliveries.stop())
    return deliveries
  })
  async function change(key: string): Promise<LogEntry> {
    await catalog.flags.create('default', { key }, { ...writeAs(actor), reason: 'a test' })
    const [entry] = catalog.log.query({ limit: 1 }).entries
    for (const node of nodes) runAtOnce(node.offer(entry!))
    return entry!
  }
  return { catalog, hook, secret, nodes, marks, change }
}

/** Advances the time of the nodes in steps, so that messages arrive and are answered. */
async function pass(seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second++) {
    vi.advanceTimersByTime(1_000)
    await new Promise((resolve) => setTimeout(resolve, second < 3 ? 20 : 0))
  }
}

test('the first of several nodes delivers a change once, signed as Standard Webhooks requires', async () => {
  const { received, url } = await receive(() => [200])
  const { nodes, change, secret } = await nodesWith(`${url}/hook`, 3)
  const entry = await change('new-checkout')
  await pass(1)
  await expect.poll(() => nodes[0]!.counters.delivered).toBe(1)
  const [message] = received
  const body = new Webhook(secret).verify(message!.body, message!.headers as Record<string, string>)
  expect(body).toMatchObject({
    type: 'flag.changed',
    data: { namespace: 'default', kind: 'flag', key: 'new-checkout', change: 'created', reason: 'a test' },
  })
  expect(message!.headers['webhook-id']).toBe(`msg_${entry.id}`)
  await pass(120)
  expect(received.length).toBe(1)
  expect(nodes.map(({ waiting }) => waiting)).toEqual([0, 0, 0])
})

test('a message about a change describes all differences, or counts those that it leaves out', async () => {
  const { received, url } = await receive(() => [200])
  const { catalog, nodes, change } = await nodesWith(url, 1)
  await change('beta')
  for (const body of [{ owner: 'web' }, { owner: 'shop', description: 'x'.repeat(4_000) }])
    await catalog.flags.patch('default', 'beta', body, writeAs(actor))
  for (const entry of catalog.log.query({ limit: 2 }).entries.toReversed()) runAtOnce(nodes[0]!.offer(entry))
  await pass(3)
  await expect.poll(() => received.length).toBe(3)
  const data = received.map(({ body }) => JSON.parse(body).data)
  expect([data[1].changes, data[1].changesLeftOut]).toEqual([['owner: nothing -> "web"'], undefined])
  expect(data[1].summary).toEqual(['Owner: added "web"'])
  expect(data[2]).toMatchObject({ changes: ['owner: "web" -> "shop"'], changesLeftOut: 1 })
})

test(
  'a chat gets a switch-off before the summary of an earlier import, and other receivers get every event',
  heavy,
  async () => {
    let acceptedMs = 0
    const accepted: string[] = []
    // Slack accepts one message a second.
    const slack = await receive(() => {
      if (Date.now() - acceptedMs < 1_000) return [429, { 'retry-after': '1' }]
      acceptedMs = Date.now()
      accepted.push(JSON.parse(slack.received.at(-1)?.body ?? '').blocks[0].text.text)
      return [200]
    })
    const other = await receive(() => [200])
    const { catalog, nodes } = await nodesWith(other.url, 1)
    await webhooksOf(catalog).create({ url: slack.url, events: ['flag.changed'], format: 'slack' }, writeAs(actor))
    const flags = Array.from({ length: 300 }, (_, index) => ({ key: `f${index}`, enabled: true }))
    await catalog.importDocument({ flags }, 'merge', 'default', writeAs(actor))
    await catalog.flags.patch('default', 'f8', { owner: 'web' }, writeAs(actor))
    await catalog.flags.patch('default', 'f7', { enabled: false }, writeAs(actor))
    for (const entry of catalog.log.query({ limit: 400 }).entries.toReversed()) runAtOnce(nodes[0]!.offer(entry))
    // Another sender has just used the channel.
    acceptedMs = Date.now() + 1_000
    await pass(1)
    await expect.poll(() => nodes[0]?.counters.failed).toBe(1)
    // Polling moves the fake time too, so the counts in between depend on the speed of the other receiver.
    await expect.poll(() => nodes[0]?.counters.delivered).toBe(604)
    expect(accepted).toEqual([
      'anonymous changed the flag f7\n• Switch: on → off',
      expect.stringMatching(/^301 events\n• anonymous imported the flag f\d+, with 299 more: .*\n• .* flag f8; Owner/),
    ])
    expect([other.received.length, nodes[0]?.waiting]).toEqual([302, 0])
  },
)

test('a chat that fails gets the summary again', async () => {
  const slack = await receive((count) => [count === 1 ? 500 : 200])
  const { catalog, hook, nodes, change } = await nodesWith(slack.url, 1)
  await webhooksOf(catalog).remove(hook.id, writeAs(actor))
  await webhooksOf(catalog).create({ url: slack.url, events: ['flag.changed'], format: 'slack' }, writeAs(actor))
  for (let index = 0; index < 20; index++) await change(`f${index}`)
  await pass(1)
  await expect.poll(() => nodes[0]?.counters.failed).toBe(1)
  await pass(6)
  await expect.poll(() => nodes[0]?.counters.delivered).toBe(20)
  const [first, second] = slack.received.map(({ body }) => JSON.parse(body).text)
  expect(first).toMatch(/^20 events\n• 10 earlier ones\n• anonymous created the flag f10/)
  expect([second, slack.received.length]).toEqual([first, 2])
})

test('where the first node dies, the next one takes over', async () => {
  const { received, url } = await receive(() => [200])
  const { nodes, change } = await nodesWith(url, 2)
  nodes[0]!.stop()
  await change('new-checkout')
  await pass(25)
  expect(received).toEqual([])
  await pass(10)
  await expect.poll(() => nodes[1]!.counters.delivered).toBe(1)
})

test('where the first node cannot reach a receiver, the next one delivers', async () => {
  const { received, url } = await receive(() => [200])
  const { nodes, change } = await nodesWith(url, 2, undefined, (index) => index === 1)
  await change('new-checkout')
  const passed = () => pass(10).then(() => nodes.map(({ waiting }) => waiting))
  await expect.poll(passed, { interval: 1 }).toEqual([0, 0])
  expect(received).toHaveLength(1)
})

test('what fails is tried again by the same node, with the same id', async () => {
  const { received, url } = await receive((count) => [count <= 2 ? 500 : 200])
  const { nodes, change } = await nodesWith(url, 2)
  await change('new-checkout')
  await pass(1)
  await expect.poll(() => nodes[0]!.counters.failed).toBe(1)
  await pass(6)
  await expect.poll(() => nodes[0]!.counters.failed).toBe(2)
  await pass(31)
  await expect.poll(() => nodes[0]!.counters).toEqual({ delivered: 1, failed: 2, dropped: 0 })
  expect(new Set(received.map(({ headers }) => headers['webhook-id'])).size).toBe(1)
  expect(nodes[1]!.counters.delivered).toBe(0)
})

test('a receiver that does not answer costs one try for all that waits, and gets all of it when it is back', async () => {
  const { received, url, close } = await receive(() => [200])
  const { nodes, change } = await nodesWith(url, 1)
  const port = Number(new URL(url).port)
  await close()
  for (const key of ['a', 'b', 'c']) await change(key)
  await pass(1)
  await expect.poll(() => nodes[0]!.counters.failed).toBe(1)
  const back = await receive(() => [200], port)
  await pass(6)
  await expect.poll(() => nodes[0]!.counters).toEqual({ delivered: 3, failed: 1, dropped: 0 })
  expect(received).toEqual([])
  expect(back.received.map(({ body }) => JSON.parse(body).data.key)).toEqual(['a', 'b', 'c'])
})

/** Advances the time until another attempt fails. */
async function failureAfter({ counters }: Deliveries): Promise<void> {
  const before = counters.failed
  await expect.poll(() => pass(1).then(() => counters.failed), { interval: 1 }).toBeGreaterThan(before)
}

test('after a long outage, the first success sends everything that waits', async () => {
  for (const status of [500, 503]) {
    let current = status
    const { received, url } = await receive(() => [current])
    const { nodes, change } = await nodesWith(url, 1)
    const [node] = nodes
    await change('a')
    await change('b')
    for (const seconds of [1, 6, 31, 301, 1_801]) {
      vi.setSystemTime(Date.now() + seconds * 1_000)
      await failureAfter(node!)
    }
    current = 204
    received.length = 0
    await change('c')
    await pass(3)
    await expect.poll(() => node!.waiting).toBe(0)
    expect(received.map(({ body }) => JSON.parse(body).data.key).sort()).toEqual(['a', 'b', 'c'])
  }
})

test('a message that comes late in an outage is retried as long as all others', async () => {
  const { received, url, close } = await receive(() => [200])
  const port = Number(new URL(url).port)
  await close()
  const { nodes, change } = await nodesWith(url, 1)
  const [node] = nodes
  const halfHour = async () => {
    vi.setSystemTime(Date.now() + 1_800_000)
    await pass(1)
  }
  await change('early')
  for (let half = 0; half < 34; half++) await halfHour()
  await change('late')
  await expect.poll(() => halfHour().then(() => node!.counters.dropped), { interval: 1 }).toBe(1)
  const back = await receive(() => [200], port)
  await expect.poll(() => halfHour().then(() => node!.waiting), { interval: 1 }).toBe(0)
  expect(received).toEqual([])
  expect(back.received.map(({ body }) => JSON.parse(body).data.key)).toEqual(['late'])
})

test('a receiver with too many pending messages loses its oldest ones, and others lose none', async () => {
  const lines: string[] = []
  const logger = pino({}, { write: (line: string) => lines.push(line) })
  const { received, url } = await receive(() => [200])
  const { catalog, hook, nodes } = await nodesWith('http://127.0.0.1:9/', 1, logger)
  const [node] = nodes
  const at = new Date().toISOString()
  for (let index = 0; index < deliveriesMax + 2; index++) node!.tell(hook, { id: `${index}`, at, body: '{}' }, 600_000)
  await webhooksOf(catalog).create({ url, events: ['segment.changed'] }, writeAs(actor))
  for (const key of ['a', 'b']) await catalog.segments.create('default', { key }, writeAs(actor))
  for (const entry of catalog.log.query({ limit: 2 }).entries) runAtOnce(node!.offer(entry))
  await pass(1)
  await expect.poll(() => received.length).toBe(2)
  expect(node!.counters.dropped).toBe(2)
  expect(lines.map((line) => JSON.parse(line))).toMatchObject([{ hook: hook.id, limit: deliveriesMax }])
})

test('a receiver that returns 410 gets no more messages from any node, and its webhook is disabled', async () => {
  const { received, url } = await receive(() => [goneStatus])
  const { nodes, change, catalog, hook } = await nodesWith(url, 2)
  await change('a')
  await pass(1)
  await expect.poll(() => webhooksOf(catalog).list()).toMatchObject([{ ...hook, disabledAt: expect.any(String) }])
  await expect.poll(() => nodes[0]!.counters).toEqual({ delivered: 0, failed: 1, dropped: 1 })
  await change('b')
  await pass(100)
  expect(nodes.map(({ waiting }) => waiting)).toEqual([0, 0])
  expect(received.length).toBe(1)
})

test('a webhook that is deleted gets nothing that waited for it', async () => {
  const { received, url } = await receive(() => [200])
  const { nodes, change, catalog, hook } = await nodesWith(url, 1)
  await change('a')
  await webhooksOf(catalog).remove(hook.id, writeAs(actor))
  await pass(3)
  expect([nodes[0]!.waiting, received.length]).toEqual([0, 0])
})

test('a receiver that asks for a pause gets it, for all that waits', async () => {
  const { received, url } = await receive((count) => (count === 1 ? [503, { 'retry-after': '60' }] : [200]))
  const { nodes, change } = await nodesWith(url, 1)
  await change('a')
  await change('b')
  await pass(1)
  await expect.poll(() => nodes[0]!.counters.failed).toBe(1)
  await pass(55)
  expect(received.length).toBe(1)
  await pass(10)
  await expect.poll(() => nodes[0]!.counters.delivered).toBe(2)
})

test('a pause also applies to later messages, to other webhooks with the same URL, and after a success', async () => {
  const { received, url } = await receive((count) => (count === 1 ? [200, { 'retry-after': '90' }] : [200]))
  const { nodes, change, catalog } = await nodesWith(url, 2)
  await change('a')
  await pass(1)
  await expect.poll(() => nodes[0]!.counters.delivered).toBe(1)
  await webhooksOf(catalog).create({ url, events: ['flag.changed'] }, writeAs(actor))
  await change('b')
  await pass(80)
  expect(received.length).toBe(1)
  await pass(15)
  await expect.poll(() => nodes[0]!.counters.delivered).toBe(3)
  expect(nodes[1]!.counters.delivered).toBe(0)
})

test('a receiver that limits the rate gets every message', async () => {
  const { url } = await receive((count) => (count % 2 === 0 ? [429, { 'retry-after': '5' }] : [200]))
  const { nodes, change } = await nodesWith(url, 1)
  for (let index = 0; index < 12; index++) await change(`f${index}`)
  for (let delivered = 1; delivered <= 12; delivered++) {
    await pass(6)
    await expect.poll(() => nodes[0]!.counters.delivered).toBeGreaterThanOrEqual(delivered)
  }
  expect(nodes[0]!.counters).toMatchObject({ delivered: 12, dropped: 0 })
})

test('the log names the host of a webhook, and no secret in its URL', async () => {
  const { url } = await receive(() => [500])
  const lines: string[] = []
  const logger = pino({}, { write: (line: string) => lines.push(line) })
  const { nodes, change } = await nodesWith(`${url}/services/T1/SECRET?token=x`, 1, logger)
  await change('a')
  await pass(1)
  await expect.poll(() => nodes[0]!.counters.failed).toBe(1)
  expect(lines.join('')).toContain(`${url}/***`)
  expect(lines.join('')).not.toMatch(/SECRET|token/)
})

test('a webhook does not receive changes from before its creation', async () => {
  const { received, url } = await receive(() => [200])
  const { nodes, change, catalog } = await nodesWith(url, 1)
  const entry = await change('a')
  await pass(1)
  await expect.poll(() => nodes[0]!.counters.delivered).toBe(1)
  await webhooksOf(catalog).create({ url, events: ['flag.changed'] }, writeAs(actor))
  runAtOnce(nodes[0]!.offer(entry))
  await pass(3)
  expect(received.length).toBe(1)
})

test('every node knows the last attempt, so that a webhook that fails does not look active', async () => {
  let status = 500
  const { url } = await receive(() => [status])
  const { hook, nodes, marks, change } = await nodesWith(url, 2)
  const last = () => marks.map((one) => one.lastAttempt(hook.id))
  expect(last()).toEqual([undefined, undefined])
  await change('a')
  await pass(1)
  await expect.poll(() => nodes[0]!.counters.failed).toBe(1)
  const failed = { at: expect.any(String), delivered: false, answer: '500', nextAt: expect.any(String) }
  expect(last()).toEqual([failed, failed])
  status = 204
  await pass(60)
  await expect.poll(() => nodes[0]!.counters.delivered).toBe(1)
  const delivered = expect.objectContaining({ delivered: true, answer: '204' })
  expect(last()).toEqual([delivered, delivered])
})

test('every node lists the last messages with their responses, and sends one again', async () => {
  const { received, url } = await receive((count) => [count <= 1 ? 500 : 204])
  const { catalog, hook, nodes, marks, change } = await nodesWith(url, 2)
  const first = await change('a')
  await pass(1)
  await expect.poll(() => nodes[0]!.counters.failed).toBe(1)
  const failed = { id: first.id, type: 'flag.changed', key: 'a', delivered: false, answer: '500' }
  for (const own of marks)
    expect(own.recent(hook.id)).toEqual([{ ...failed, at: expect.any(String), nextAt: expect.any(String) }])
  const stored = webhooksOf(catalog).find(hook.id)!
  expect(await nodes[1]!.sendAgain(stored, first.id)).toEqual({ delivered: true, status: 204 })
  // The node that would retry knows that the message has arrived.
  for (let index = 0; index < 25; index++) await change(`later-${index}`)
  await pass(40)
  await expect.poll(() => nodes[0]!.waiting).toBe(0)
  expect(new Set(received.map(({ headers }) => headers['webhook-id'])).size).toBe(26)
  expect(received.length).toBe(27)
  for (const own of marks) {
    const listed = own.recent(hook.id)
    expect([listed.length, listed[0]]).toEqual([20, expect.objectContaining({ key: 'later-24', delivered: true })])
  }
  expect(await nodes[0]!.sendAgain(stored, 'unknown')).toBeUndefined()
  await nodes[0]!.sendAgain(stored, marks[0]!.recent(hook.id)[1]!.id)
  for (const own of marks) expect(own.recent(hook.id)[0]).toMatchObject({ key: 'later-23' })
})

test('a message about a scheduled change can be sent again', async () => {
  const { received, url } = await receive(() => [200])
  const { catalog, hook, nodes } = await nodesWith(url, 1)
  const switchSchedule = [{ at: new Date(Date.now() + 60_000).toISOString(), enabled: true }]
  await catalog.flags.create('default', { key: 'sale', enabled: false, switchSchedule }, writeAs(actor))
  vi.setSystemTime(Date.now() + 120_000)
  const [scheduled] = withScheduled(catalog.log.query({ limit: 1 }).entries, Date.now())
  runAtOnce(nodes[0]!.offer(scheduled!))
  await pass(1)
  await expect.poll(() => nodes[0]!.counters.delivered).toBe(1)
  expect(await nodes[0]!.sendAgain(webhooksOf(catalog).find(hook.id)!, scheduled!.id)).toEqual({
    delivered: true,
    status: 200,
  })
  expect(received.map(({ body }) => JSON.parse(body).data.actor)).toEqual(['schedule', 'schedule'])
})
