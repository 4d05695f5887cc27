import { expect, test } from 'vitest'
import { createTestbed } from '../../http/testbed.ts'

const half = { rollout: { weights: ['on', 'off'].map((variation) => ({ variation, weight: 5_000 })) } }
const events = [
  { name: 'purchase', kind: 'conversion', better: 'up' },
  { name: 'revenue', kind: 'value', better: 'up', cap: 500 },
]
const flag = { key: 'new-checkout', enabled: true, fallthrough: half, experiment: { control: 'off', events } }

interface Report {
  readonly subjects: number
  readonly verdict: string
  readonly events: readonly {
    readonly variations: readonly { readonly outcomes: number; readonly estimate: number }[]
  }[]
}

async function running() {
  const { send } = await createTestbed()
  expect((await send('POST', '/flags', flag)).status).toBe(201)
  return {
    send,
    track: async (sent: readonly unknown[], more = {}) => {
      const { status, json } = await send('POST', '/track', { events: sent, ...more })
      expect(status).toBe(202)
      return json as Record<string, unknown>
    },
    report: async () => (await send('GET', '/flags/new-checkout/experiment')).json as Report,
    outcomes: async (event: number) => {
      const { json } = await send('GET', '/flags/new-checkout/experiment')
      return (json as Report).events[event]!.variations.reduce((sum, { outcomes }) => sum + outcomes, 0)
    },
  }
}

test('each subject served by any API joins the experiment once, and its events are reported by variation', async () => {
  const { send, track, report } = await running()
  expect((await report()).verdict).toBe('No user has received a variation yet.')
  await send('GET', '/flags/new-checkout/evaluate?user_id=a')
  await send('POST', '/evaluate', { flagKey: 'new-checkout', context: { targetingKey: 'b' }, as: 'string' })
  await send('POST', '/evaluate/batch', { requests: [{ flagKey: 'new-checkout', user_id: 'c' }] })
  await send('GET', '/features?user=d')
  await send('POST', '/ofrep/v1/evaluate/flags/new-checkout', { context: { targetingKey: 'e' } })
  await send('POST', '/ofrep/v1/evaluate/flags', { context: { targetingKey: 'f' } })
  await send('POST', '/ofrep/v1/evaluate/flags', { context: { targetingKey: 'a' } })
  await send('GET', '/flags/new-checkout/evaluate')
  expect((await report()).subjects).toBe(6)
  const response = await track(['a', 'b'].map((targetingKey) => ({ event: 'purchase', context: { targetingKey } })))
  expect(response).toEqual({ taken: 2, unknownEvent: 0, notSplit: 0, malformed: 0, errors: [] })
  const { events: shownEvents, verdict } = await report()
  expect(shownEvents[0]!.variations.reduce((sum, { outcomes }) => sum + outcomes, 0)).toBe(2)
  expect(verdict).toMatch(/^Not enough data yet/)
})

test('an invalid event does not affect the others, and each error has its path', async () => {
  const { track } = await running()
  const context = { targetingKey: 'a' }
  const response = await track([
    { event: 'purchase', context },
    { event: 'purchase', context: {} },
    { event: 'purchse', context },
    { event: 'revenue', context, value: '12' },
    { event: 'revenue', context, value: 1e300 },
    { event: 'purchase' },
    { event: 'purchase', context, at: 'yesterday' },
    'purchase',
  ])
  expect(response).toMatchObject({ taken: 1, unknownEvent: 1, notSplit: 1, malformed: 5 })
  const paths = (response.errors as { path: string }[]).map(({ path }) => path)
  expect(paths).toEqual(['events[3].value', 'events[4].value', 'events[5].context', 'events[6].at', 'events[7].'])
})

test('a batch that is sent again under its name counts once; clocks of clients do not count', async () => {
  const { send, track, report } = await running()
  await send('GET', '/flags/new-checkout/evaluate?user_id=a')
  const sent = [{ event: 'revenue', context: { targetingKey: 'a' }, value: 20, at: '1999-01-01T00:00:00Z' }]
  const first = await track(sent, { batch: 'till-7/1' })
  expect(await track(sent, { batch: 'till-7/1' })).toEqual(first)
  const total = async () => Math.max(...(await report()).events[1]!.variations.map(({ estimate }) => estimate))
  expect(await total()).toBe(20)
  await track(sent, { batch: 'till-7/2' })
  expect(await total()).toBe(40)
})

test('a batch that another node has taken counts nothing, and one without a name is not asked about', async () => {
  const asked: string[] = []
  const claim = async (name: string) => asked.push(name) === 0
  const { send } = await createTestbed({}, { claim })
  await send('POST', '/flags', flag)
  const events = [{ event: 'purchase', context: { targetingKey: 'a' } }]
  const elsewhere = { taken: 0, unknownEvent: 0, notSplit: 0, malformed: 0, errors: [], repeated: true }
  expect((await send('POST', '/track', { batch: 'b', events })).json).toEqual(elsewhere)
  expect((await send('POST', '/track', { events })).json).toMatchObject({ taken: 1 })
  const report = { client: 'c', sequence: 1, counts: [{ flag: flag.key, reason: 'SPLIT', count: 1 }] }
  expect((await send('POST', '/usage', report)).json).toEqual({ counted: false })
  expect(asked).toEqual(['track|[null,"default","default","b"]', 'usage||c'])
})

test('what makes no sense in an experiment is rejected, and a flag without one says how to get it', async () => {
  const { send } = await createTestbed()
  const rejected = async (experiment: object) => (await send('POST', '/flags', { ...flag, experiment })).json
  expect(await rejected({ control: 'of', events })).toMatchObject({
    status: 422,
    errors: [{ path: 'experiment.control' }],
  })
  expect(await rejected({ control: 'off', events: [events[0], events[0]] })).toMatchObject({
    status: 422,
    errors: [{ path: 'experiment.events[1].name' }],
  })
  expect(await rejected({ control: 'off', events: [] })).toMatchObject({ status: 400 })
  await send('POST', '/flags', { key: 'plain' })
  const { status, json } = await send('GET', '/flags/plain/experiment')
  expect(status).toBe(404)
  expect(json).toMatchObject({ detail: expect.stringContaining('Add one with PATCH') })
  expect((await send('GET', '/flags/none/experiment')).status).toBe(404)
})

test('an experiment is the same in all environments, and each has its own subjects', async () => {
  const { send, report } = await running()
  await send('PATCH', '/flags/new-checkout', { environments: { qa: { enabled: true } } })
  await send('GET', '/flags/new-checkout/evaluate?user_id=a&environment=qa')
  expect((await report()).subjects).toBe(0)
  const { json } = await send('GET', '/flags/new-checkout/experiment?environment=qa')
  expect(json).toMatchObject({ subjects: 1, environment: 'qa' })
  expect((await send('PATCH', '/flags/new-checkout?environment=qa', { experiment: null })).status).toBe(400)
})

test('an OpenFeature client gets the URL for outcomes if an experiment needs them', async () => {
  const { send } = await createTestbed()
  const uriFor = async (query = '') => {
    const { json } = await send('POST', `/ofrep/v1/evaluate/flags${query}`, { context: { targetingKey: 'a' } })
    return (json as { tracking?: { endpoint: { requestUri: string } } }).tracking?.endpoint.requestUri
  }
  await send('POST', '/flags', { key: 'plain', enabled: true })
  expect(await uriFor()).toBeUndefined()
  await send('POST', '/flags', { ...flag, environments: { qa: { enabled: true } } })
  const uri = await uriFor('?environment=qa')
  expect(uri).toBe('/track?namespace=default&environment=qa')
  const sent = await send('POST', uri!, { events: [{ event: 'purchase', context: { targetingKey: 'a' } }] })
  expect([sent.status, sent.json]).toEqual([202, expect.objectContaining({ taken: 1 })])
})
