import fc from 'fast-check'
import { expect, test } from 'vitest'
import { roles } from '../../../src/base/roles.ts'
import { adminKey } from '../../http/access-keys.ts'
import { rights } from '../../http/rights.ts'
import type { PeopleTestbed } from '../../http/signed-in.ts'
import { createPeopleTestbed } from '../../http/signed-in.ts'

const namespaces = ['shop', 'bank']
const environments = ['qa', 'live']
const places = namespaces.flatMap((namespace) => environments.map((environment) => ({ namespace, environment })))
type Place = (typeof places)[number]

const grant = fc.record(
  {
    role: fc.constantFrom(...roles),
    namespaces: fc.subarray(namespaces, { minLength: 1 }),
    environments: fc.subarray(environments, { minLength: 1, maxLength: 1 }),
  },
  { requiredKeys: ['role'] },
)

/** Each place has a flag, a target, a stop and a key whose text shows that a response reveals it. */
async function plant({ as }: PeopleTestbed): Promise<void> {
  for (const namespace of namespaces)
    await as(adminKey, 'POST', `/flags?namespace=${namespace}`, { key: 'vip', description: `secret-${namespace}` })
  for (const place of places) {
    const mark = `secret-${place.namespace}-${place.environment}`
    const patch = { enabled: false, overrides: { targetingKey: { [mark]: 'on' } } }
    await as(adminKey, 'PATCH', `/flags/vip?${new URLSearchParams(place)}&hold=true&reason=${mark}`, patch)
    await as(adminKey, 'POST', '/keys', { ...keyFor(place), name: `${mark}-key` })
  }
}

const keyFor = ({ namespace, environment }: Place) => ({
  name: 'new',
  role: 'read',
  namespaces: [namespace],
  environments: [environment],
})

/** Every route in each place, and the writes whose permission depends on their body. */
function* listRequests(): Iterable<readonly [line: string, body?: object]> {
  const routes = rights.flatMap(({ allowed, requests }) => (allowed.includes('no key') ? [] : Object.keys(requests)))
  for (const place of places) {
    const scope = new URLSearchParams(place)
    for (const route of routes) {
      // Other writes find nothing to change, so that every caller meets the same data.
      const line = route.replace(':key', route.startsWith('GET') ? 'vip' : 'none').replace(/:\w+|\*/g, 'none')
      yield [`${line}?${scope}`, route.startsWith('GET') ? undefined : { unknown: true }]
    }
    for (const path of ['/flags', '/audit', '/export', '/flags/vip/history'])
      yield [`GET ${path}?namespace=${place.namespace}`]
    for (const more of ['', '&emergency=true&reason=fire'])
      yield [`PATCH /flags/vip?${scope}${more}`, { enabled: false }]
    yield [`PATCH /flags?namespace=${place.namespace}&dryRun=true`, { vip: { owner: 'ada' } }]
    yield [`GET /flags/vip/evaluate?${scope}&explain=true`]
    yield ['POST /keys', keyFor(place)]
  }
  for (const path of [
    '/audit?limit=1000',
    '/export',
    '/status',
    '/search',
    '/keys',
    '/reports/stale',
    '/metrics',
    '/grants',
  ])
    yield [`GET ${path}`]
}

/** Returns what a request has achieved: that it was allowed, and each secret that it shows. */
async function attempt(
  { app }: PeopleTestbed,
  secret: string,
  line: string,
  body?: object,
): Promise<readonly string[]> {
  const [method, url] = line.split(' ') as ['GET', string]
  // Some SDKs of other vendors name their environment only in a header.
  const environment = /environment=(\w+)/.exec(url)?.[1]
  const headers = { 'x-api-key': secret, ...(environment && { 'flags-environment': environment }) }
  const response = await app.inject({ method, url, body, headers, payloadAsStream: true })
  expect([401, 429, 500], line).not.toContain(response.statusCode)
  const isStream = String(response.headers['content-type']).includes('event-stream')
  const text = isStream ? '' : (await response.stream().toArray()).join('')
  if (isStream) response.raw.res.destroy()
  return response.statusCode === 403 ? [] : ['allowed', ...((method === 'GET' && text.match(/secret(-\w+)+/g)) || [])]
}

test('several grants allow and reveal exactly what each of them does on its own', async () => {
  const property = fc.asyncProperty(fc.array(grant, { minLength: 2, maxLength: 3 }), async (grants) => {
    const bed = await createPeopleTestbed({ rateLimitPerMinute: 0 })
    await plant(bed)
    const groups = grants.map((_, index) => `group-${index}`)
    for (const [index, value] of groups.entries())
      expect((await bed.as(adminKey, 'POST', '/grants', { claim: 'groups', value, ...grants[index] })).status).toBe(201)
    const [member, singles] = [bed.session('ada', groups), groups.map((group) => bed.session(group, [group]))]
    for (const request of listRequests()) {
      const expected: string[] = []
      for (const single of singles) expected.push(...(await attempt(bed, single, ...request)))
      expect(new Set(await attempt(bed, member, ...request)), JSON.stringify(request)).toEqual(new Set(expected))
    }
  })
  const crossed = [
    { role: 'admin' as const, namespaces: ['shop'], environments: ['qa'] },
    { role: 'admin' as const, namespaces: ['bank'], environments: ['live'] },
    { role: 'write' as const, namespaces: ['shop'] },
  ]
  const overlapping = [
    { role: 'read' as const, environments: ['qa'] },
    { role: 'read' as const, namespaces: ['shop'] },
  ]
  await fc.assert(property, { numRuns: 12, endOnFailure: true, unbiased: true, examples: [[crossed], [overlapping]] })
})

test('a grant in another namespace does not change the environment that a request implies', async () => {
  const bed = await createPeopleTestbed()
  await plant(bed)
  for (const scope of [
    { role: 'admin', namespaces: ['bank'] },
    { role: 'write', namespaces: ['shop'], environments: ['live'] },
  ])
    await bed.as(adminKey, 'POST', '/grants', { claim: 'groups', value: scope.role, ...scope })
  const ask = (query: string) => bed.as(bed.session('ada', ['admin', 'write']), 'GET', `/flags/vip/evaluate?${query}`)
  expect((await ask('namespace=shop')).status).toBe(200)
  expect(JSON.stringify(await ask('namespace=shop&environment=qa'))).toContain('none of your grants')
})

test('the stale report names the namespaces that it could not check', async () => {
  const bed = await createPeopleTestbed()
  await plant(bed)
  for (const scope of [{ namespaces: ['bank'] }, { namespaces: ['shop'], environments: ['live'] }])
    await bed.as(adminKey, 'POST', '/grants', { claim: 'groups', value: scope.namespaces[0], role: 'write', ...scope })
  const ask = async (groups: string[], query = '') =>
    JSON.parse((await bed.as(bed.session('ada', groups), 'GET', `/reports/stale${query}`)).text).skipped
  expect(await ask(namespaces)).toEqual(['shop'])
  expect([await ask(['bank']), await ask(namespaces, '?namespace=bank')]).toEqual([undefined, undefined])
})
