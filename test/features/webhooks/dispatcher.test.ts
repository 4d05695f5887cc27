import { pino } from 'pino'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { LogEntry } from '../../../src/catalog/audit-log/log-entry.ts'
import { Deliveries } from '../../../src/features/webhooks/deliveries.ts'
import { DeliveryMarks } from '../../../src/features/webhooks/delivery-marks.ts'
import { offerUndelivered } from '../../../src/features/webhooks/dispatcher.ts'
import { heavy } from '../../support/heavy.ts'
import { createMemoryCatalog } from '../../support/in-memory/catalog.ts'
import { writeAs } from '../../support/write-as.ts'
import { webhooksOf } from './memory-webhooks.ts'

const actor = { id: 'anonymous', name: 'anonymous', from: '127.0.0.1' }

test('after a restart of all nodes, webhooks get every change that no node had delivered', heavy, async () => {
  const { catalog } = createMemoryCatalog()
  const { hook } = await webhooksOf(catalog).create(
    { url: 'http://127.0.0.1:9/', events: ['flag.changed'] },
    writeAs(actor),
  )
  const flags = Array.from({ length: 1_500 }, (_, index) => ({ key: `f${index}` }))
  await catalog.importDocument({ flags }, 'merge', 'default', writeAs(actor))
  const marks = new DeliveryMarks({ run: 'run1', publish: () => undefined, monotonicMs: () => 0 })
  const entries = catalog.log.query({ limit: 100 }).entries.filter(({ kind }) => kind === 'flag')
  for (const { id } of entries) marks.finish(hook.id, id)
  const deps = {
    hooks: webhooksOf(catalog),
    log: catalog.log,
    marks,
    allowPrivate: true,
    pageUrl: null,
    logger: pino({ level: 'silent' }),
  }
  const deliveries = new Deliveries({ ...deps, rank: () => 0 })
  await offerUndelivered({ hooks: webhooksOf(catalog), log: catalog.log, deliveries }, Date.now() + 1)
  expect(deliveries.waiting).toBe(flags.length - entries.length)
})

test('after a restart of all nodes, webhooks get a scheduled change whose schedule was replaced', async () => {
  const { catalog } = createMemoryCatalog()
  const { log, flags } = catalog
  const hooks = webhooksOf(catalog)
  await hooks.create({ url: 'http://127.0.0.1:9/', events: ['flag.changed'] }, writeAs(actor))
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const atMs = Date.now() + 60_000
  const switchSchedule = [{ at: new Date(atMs).toISOString(), enabled: true }]
  await flags.create('default', { key: 'sale', enabled: false, switchSchedule }, writeAs(actor))
  vi.setSystemTime(atMs + 60_000)
  await flags.patch('default', 'sale', { enabled: false, switchSchedule: null }, writeAs(actor))
  const offered: LogEntry[] = []
  const deliveries = { isUndelivered: () => true, offer: (entry: LogEntry) => [offered.push(entry)] }
  await offerUndelivered({ hooks, log, deliveries: deliveries as unknown as Deliveries }, Date.now() + 1)
  expect(offered.map((entry) => entry.reason ?? entry.change).sort()).toEqual([
    'The schedule turned the flag on.',
    'created',
    'created',
    'updated',
  ])
})

test('a node without webhooks does not read the audit log for them', async () => {
  const { catalog } = createMemoryCatalog()
  const [hooks, log] = [webhooksOf(catalog), catalog.log]
  const marks = new DeliveryMarks({ run: 'run1', publish: () => undefined, monotonicMs: () => 0 })
  const deliveries = new Deliveries({
    hooks,
    log,
    marks,
    allowPrivate: true,
    pageUrl: null,
    logger: pino({ level: 'silent' }),
    rank: () => 0,
  })
  const query = vi.spyOn(log, 'query')
  await offerUndelivered({ hooks, log, deliveries }, Date.now() + 1)
  expect(query).not.toHaveBeenCalled()
})
