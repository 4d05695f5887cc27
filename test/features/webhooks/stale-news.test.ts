import { expect, test } from 'vitest'
import { buildStaleReport } from '../../../src/features/usage/build-stale-report.ts'
import { Usage } from '../../../src/features/usage/model/usage.ts'
import { createStaleNotification } from '../../../src/features/webhooks/notifications.ts'
import { createMemoryCatalog } from '../../support/in-memory/catalog.ts'
import { createMemoryUsage } from '../../support/in-memory/usage.ts'
import { writeAs } from '../../support/write-as.ts'

const actor = { id: 'anonymous', name: 'anonymous', from: '127.0.0.1' }

test('webhooks receive one message per month about a stale flag, with the same id from every node', async () => {
  const { catalog } = createMemoryCatalog()
  await catalog.flags.create('default', { key: 'summer-sale', expectedUntil: '2020-09-01T00:00:00Z' }, writeAs(actor))
  await catalog.flags.create('default', { key: 'new-checkout' }, writeAs(actor))
  const { counters, evaluations } = createMemoryUsage()
  const { flags } = await buildStaleReport(catalog, new Usage(counters, evaluations), { days: 30 })
  const newsOn = (day: string) => flags.map((flag) => createStaleNotification(flag, Date.parse(day)))
  const [first, ...others] = newsOn('2027-01-03')
  expect(others).toEqual([])
  expect(JSON.parse(first!.body)).toMatchObject({
    type: 'flag.stale',
    data: { namespace: 'default', key: 'summer-sale', reasons: ['overdue'] },
  })
  const ids = [first, ...newsOn('2027-01-30'), ...newsOn('2027-02-01')].map((news) => news!.id)
  expect(ids[1]).toBe(ids[0])
  expect(ids[2]).not.toBe(ids[0])
})
