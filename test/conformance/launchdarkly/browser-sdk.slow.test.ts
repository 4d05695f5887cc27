import { createClient } from '@launchdarkly/js-client-sdk'
import { initialize } from 'launchdarkly-js-client-sdk'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { startRealNode } from '../real-node.ts'
import { openPage, silent } from './page.ts'

beforeAll(openPage)

const rules = [{ if: { attribute: 'plan', op: 'eq', values: ['pro'] }, serve: { variation: 'on' } }]
const pro = { key: 'pro', enabled: true, rules, fallthrough: { variation: 'off' } }
const ann = { kind: 'user', key: 'ann', plan: 'pro' }
const bob = { kind: 'user', key: 'bob', plan: 'free' }

/** Every address is that of the node, because the SDKs would otherwise connect to LaunchDarkly. */
async function startNodeForPages() {
  const node = await startRealNode()
  await expect.poll(async () => (await fetch(`${node.url}/health/ready`)).status).toBe(200)
  await node.call('POST', '/flags', pro)
  await node.call('POST', '/flags', { key: 'unread', enabled: true })
  const url = `${node.url}/ld`
  return { node, addresses: { baseUrl: url, streamUrl: url, eventsUrl: url } }
}

test.each([{ useReport: false }, { useReport: true }])(
  'launchdarkly-js-client-sdk follows its user and changes of flags: %o',
  async (options) => {
    const { node, addresses } = await startNodeForPages()
    const client = initialize('any', ann, { ...addresses, ...options, logger: silent, fetchGoals: true })
    onTestFinished(() => client.close())
    await client.waitForInitialization(60)
    expect(client.variation('pro', null)).toBe(true)
    await client.identify(bob)
    expect(client.variation('pro', null)).toBe(false)

    const changed = new Promise((resolve) => client.on('change:pro', resolve))
    await node.call('PATCH', '/flags/pro', { fallthrough: { variation: 'on' } })
    expect(await changed).toBe(true)

    await client.flush()
    const usage = async (key: string) =>
      ((await node.call('GET', `/flags/${key}/usage`)) as { evaluations: number }).evaluations
    // The SDK also reports the values of its two `change` events.
    await expect.poll(() => usage('pro')).toBe(4)
    expect(await usage('unread')).toBe(0)
  },
)

test.each([
  ['older', {}],
  ['newer', { dataSystem: { foregroundConnectionMode: 'streaming' } }],
])('@launchdarkly/js-client-sdk follows its user and changes of flags with the %s protocol', async (_, data) => {
  const { node, addresses } = await startNodeForPages()
  const { baseUrl: baseUri, streamUrl: streamUri, eventsUrl: eventsUri } = addresses
  const options = { baseUri, streamUri, eventsUri, logger: silent, ...data }
  const client = createClient('any', ann, options)
  onTestFinished(() => client.close())
  client.start()
  expect(await client.waitForInitialization({ timeout: 60 })).toMatchObject({ status: 'complete' })
  expect(client.variation('pro', null)).toBe(true)
  await client.identify(bob)
  expect(client.variation('pro', null)).toBe(false)

  const changed = new Promise((resolve) => client.on('change:pro', resolve))
  await node.call('PATCH', '/flags/pro', { fallthrough: { variation: 'on' } })
  await changed
  expect(client.variation('pro', null)).toBe(true)
})

const weights = ['on', 'off'].map((variation) => ({ variation, weight: 5_000 }))
const experiment = { control: 'off', events: [{ name: 'buy', kind: 'conversion', better: 'up' }] }

test('launchdarkly-js-client-sdk enrolls its users in experiments, and reports their events', async () => {
  const { node, addresses } = await startNodeForPages()
  const fallthrough = { rollout: { algorithm: 'launchdarkly', weights } }
  await node.call('POST', '/flags', { key: 'compared', enabled: true, fallthrough, experiment })
  const user = (i: number) => ({ kind: 'user', key: `user-${i}` })
  const client = initialize('any', user(0), { ...addresses, logger: silent })
  onTestFinished(() => client.close())
  await client.waitForInitialization(60)
  for (let i = 0; i < 20; i++) {
    await client.identify(user(i))
    client.variation('compared')
    client.track('buy')
  }
  await client.flush()
  const outcomes = async () => {
    const report = (await node.call('GET', '/flags/compared/experiment')) as {
      subjects: number
      events: { variations: { outcomes: number }[] }[]
    }
    return [report.subjects, report.events[0]?.variations.reduce((sum, { outcomes }) => sum + outcomes, 0)]
  }
  await expect.poll(outcomes).toEqual([20, 20])
})

test('launchdarkly-js-client-sdk reports the prerequisites of a flag as used', async () => {
  const { node, addresses } = await startNodeForPages()
  const prerequisites = [{ flag: 'pro', variations: ['on'] }]
  await node.call('POST', '/flags', { key: 'dependent', enabled: true, prerequisites })
  const client = initialize('any', ann, { ...addresses, logger: silent, sendEventsOnlyForVariation: true })
  onTestFinished(() => client.close())
  await client.waitForInitialization(60)
  expect(client.variation('dependent', null)).toBe(true)
  await client.flush()
  const usage = async (key: string) =>
    ((await node.call('GET', `/flags/${key}/usage`)) as { evaluations: number }).evaluations
  await expect
    .poll(async () => [await usage('dependent'), await usage('pro'), await usage('unread')])
    .toEqual([1, 1, 0])
})
