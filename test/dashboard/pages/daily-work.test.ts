// @module-tag heavy

import { expect, test } from 'vitest'
import { adminKey } from '../../http/access-keys.ts'
import { createPeopleTestbed } from '../../http/signed-in.ts'
import { createTestbed } from '../../http/testbed.ts'
import { livePeer } from '../../support/in-memory/node-view.ts'
import { failOnce, openPage } from './open-page.ts'

const weights = (on: number) => [
  { variation: 'on', weight: on * 100 },
  { variation: 'off', weight: 10_000 - on * 100 },
]
const soon = new Date(Date.now() + 3_600_000).toISOString()
const schedule = [
  { at: soon, weights: weights(60) },
  { at: new Date('2099-01-01T09:00:00').toISOString(), weights: weights(80) },
]
const running = { key: 'checkout', enabled: true, fallthrough: { rollout: { weights: weights(40), schedule } } }

test('a field of a JSON value shows its own fault, its description and whether it is optional', async () => {
  const node = await createTestbed()
  const perMinute = { type: 'integer', maximum: 1000, description: 'Limit of each customer' }
  const properties = { requestsPerMinute: perMinute, mode: { enum: ['strict', 'lenient'] } }
  await node.send('POST', '/flags', {
    key: 'limits',
    type: 'json',
    variations: { normal: { requestsPerMinute: 100 }, high: { requestsPerMinute: 900 } },
    schema: { type: 'object', required: ['requestsPerMinute'], properties },
  })
  const page = await openPage(node, '/ui/flags/limits')
  await page.text(/requestsPerMinute ?Limit of each customer ?mode \(optional\) ?Not set/)
  await page.enter('requestsPerMinute', '5000')
  await page.text(/requestsPerMinute ?Limit of each customer ?At most 1,000/)
  expect(document.querySelectorAll('[aria-invalid=true]')).toHaveLength(1)
  expect(page.buttons()).toContain('Edit as JSON')
})

test('the audit log finds authors by a part of their name', async () => {
  const node = await createTestbed()
  await node.send('POST', '/flags', { key: 'checkout' })
  const page = await openPage(node, '/ui/audit')
  await page.text('checkout created')
  expect([...document.querySelectorAll('#suggested-actor option')].map((one) => one.getAttribute('value'))).toEqual([
    'anonymous',
  ])
  await page.enter('Changed by', 'nobody')
  await page.text('No changes')
  await page.enter('Changed by', 'nonym')
  await page.text('checkout created')
})

test('the dialog to delete a flag names its evaluations in all environments', async () => {
  const node = await createTestbed()
  await node.send('POST', '/flags', { key: 'checkout' })
  for (const environment of ['default', 'production', 'production'])
    await node.send('POST', `/evaluate?environment=${environment}`, { flagKey: 'checkout', context: {} })
  const page = await openPage(node, '/ui/flags/checkout')
  await page.click('Delete')
  await page.text('3 evaluations in the last 24 hours.')
})

test('the screen of a rollout has dates below its steps, and a button to turn the flag off', async () => {
  const node = await createTestbed()
  await node.send('POST', '/flags', running)
  const page = await openPage(node, '/ui/rollouts/checkout')
  await expect.poll(() => document.querySelector('svg time, svg text')?.textContent).toBeTruthy()
  const { formatExactTime } = await import('../../../src/dashboard/components/format.ts')
  expect([...document.querySelectorAll('svg text')].map((one) => one.textContent)).toEqual(
    expect.arrayContaining([formatExactTime(soon), expect.stringMatching(/^1 Jan 2099, \d\d:\d\d/)]),
  )
  await page.click('Kill switch')
  await page.click('Turn off in default')
  await expect.poll(async () => (await node.send('GET', '/flags/checkout')).json).toMatchObject({ enabled: false })
})

test('R leads to the percentage of a flag, and the list of shortcuts names it', async () => {
  const node = await createTestbed()
  await node.send('POST', '/flags', running)
  const page = await openPage(node, '/ui/flags/checkout')
  await page.text('Who gets what')
  page.press('body', 'r')
  expect(document.activeElement?.closest('.slider')).toBeTruthy()
  page.press('h1', '?')
  await page.text(/r ?set a flag's rollout percentage/)
})

test('the reason of an undo names the change', async () => {
  const node = await createTestbed()
  await node.send('POST', '/flags', { key: 'checkout', environments: { production: { enabled: true } } })
  await node.send('PATCH', '/flags/checkout?environment=production', { enabled: false })
  const page = await openPage(node, '/ui/now')
  await page.click('Undo', 0)
  await page.text(/“Undo: .*production.*, \d+ \w+ \d{4}, \d\d:\d\d/)
})

test('a segment has the same fields for conditions as rules', async () => {
  const node = await createTestbed()
  const condition = { attribute: 'country', op: 'in', values: ['DE'] }
  await node.send('POST', '/segments', { key: 'dach', if: condition })
  const page = await openPage(node, '/ui/segments/dach')
  await page.enter('Values (comma-separated)', 'DE, AT')
  await page.click('Save')
  await expect
    .poll(async () => (await node.send('GET', '/segments/dach')).json)
    .toMatchObject({ if: { ...condition, values: ['DE', 'AT'] } })
})

test('the screen of the mesh names a node that left during the last hour', async () => {
  const node = await createTestbed()
  node.node.members = [livePeer(), livePeer({ id: '00000000000000dd', name: 'node-0', state: 'left', stateMs: 60_000 })]
  const page = await openPage(node, '/ui/mesh')
  await page.text(/node-0 left at \d\d:\d\d/)
  expect(document.body.textContent).not.toContain('All nodes are healthy')
})

test('the Playground shows one line for each rule that does not match, and every condition on request', async () => {
  const node = await createTestbed()
  const all = ['country', 'plan', 'age'].map((attribute) => ({ attribute, op: 'eq', values: ['x'] }))
  const rules = [{ if: { all }, serve: { variation: 'off' } }]
  await node.send('POST', '/flags', { ...running, rules })
  const page = await openPage(node, '/ui/flags/checkout/try')
  await page.enter('User key', 'user-1')
  await page.click('Evaluate')
  await page.text(/country is x: the attribute is missing/)
  expect(document.querySelectorAll('.explained li')).toHaveLength(3)
  await page.click('Show every condition')
  await page.text(/All of/)
})

test('the page accepts a key with spaces as the command line does, and suggests one without', async () => {
  const node = await createTestbed()
  const page = await openPage(node, '/ui/flags')
  await page.click('Create your first flag')
  await page.enter('Key', 'New Checkout')
  await page.text('Avoid spaces. Try new-checkout.')
  await page.click('Create flag')
  await expect.poll(async () => (await node.send('GET', '/flags/New%20Checkout')).status).toBe(200)
})

test('a screen loads its content although the first request has failed', async () => {
  const node = await createTestbed()
  await node.send('POST', '/segments', { key: 'testers', included: ['ada'] })
  const page = await openPage(node, '/ui/')
  for (const [request, path, content] of [
    ['/segments', '/ui/segments', 'testers'],
    ['/audit', '/ui/audit', /created.*testers|testers.*created/],
  ] as const) {
    const failed = failOnce(request)
    page.open(path)
    await page.text(content)
    expect(failed()).toBe(true)
  }
})

test('the browser asks before it closes a tab with unsaved changes', async () => {
  const node = await createTestbed()
  await node.send('POST', '/flags', running)
  const page = await openPage(node, '/ui/flags/checkout')
  const isAsked = () => {
    const { Event } = document.defaultView as unknown as typeof globalThis
    return !dispatchEvent(new Event('beforeunload', { cancelable: true }))
  }
  await page.text('checkout')
  expect(isAsked()).toBe(false)
  await page.enter('exactly', '75')
  await expect.poll(isAsked).toBe(true)
  await page.click('Discard')
  await expect.poll(isAsked).toBe(false)
})

test('the next step of a rollout names production if it inherits the percentages', async () => {
  const node = await createTestbed()
  await node.send('POST', '/flags', { ...running, environments: { production: { enabled: true } } })
  const page = await openPage(node, '/ui/rollouts/checkout')
  await page.click('Next step')
  await page.text('The settings of default also apply to production.')
})

test('a segment lists the segments that use it', async () => {
  const node = await createPeopleTestbed()
  await node.as(adminKey, 'POST', '/segments', { key: 'staff', included: ['user-1'] })
  await node.as(adminKey, 'POST', '/segments', { key: 'testers', if: { segment: 'staff' } })
  const page = await openPage(node, '/ui/segments', adminKey)
  await page.text('segment testers')
  page.open('/ui/segments/staff')
  await page.text(/Used by ?segment testers/)
})

test("the history names an experiment's start and end next to the other changes", async () => {
  const node = await createPeopleTestbed()
  const experiment = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] }
  await node.as(adminKey, 'POST', '/flags', { key: 'f', environments: { production: { enabled: false } } })
  await node.as(adminKey, 'PATCH', '/flags/f', { experiment, environments: { production: { enabled: true } } })
  await node.as(adminKey, 'PATCH', '/flags/f', { experiment: null, environments: { production: { enabled: false } } })
  const page = await openPage(node, '/ui/flags/f/history?env=production', adminKey)
  await page.text(/ off\. Ended the experiment.* on\. Started an experiment/)
})
