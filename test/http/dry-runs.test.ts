import { expect, test } from 'vitest'
import type { Impact } from '../../src/authoring/impact/impact.ts'
import { heavy } from '../support/heavy.ts'
import { adminKey } from './access-keys.ts'
import { createPeopleTestbed } from './signed-in.ts'

const forBeta = { rules: [{ if: { segment: 'beta' }, serve: { variation: 'on' } }], fallthrough: { variation: 'off' } }
const environments = { staging: { enabled: true }, production: { enabled: true } }
const manyUsers = Array.from({ length: 30_000 }, (_, index) => `${index}`.padStart(40, 'u'))

async function start(included = ['ann']) {
  const bed = await createPeopleTestbed()
  const send = async (line: string, body?: object, key = adminKey) => {
    const [method, path] = line.split(' ') as ['GET', string]
    const { json, ...rest } = await bed.as(key, method, path, body)
    return { ...rest, json: json as { impact?: Impact; version: string } }
  }
  await send('POST /init', { environments: ['staging', 'production'] })
  await send('POST /segments', { key: 'beta', included })
  const created = await send('POST /flags', { key: 'pay', ...forBeta })
  const launched = await send('PATCH /flags/pay', { environments })
  return { ...bed, send, versions: { CREATED: created.json.version, LAUNCHED: launched.json.version } }
}

const summarize = (impact?: Impact) =>
  impact?.changes.flatMap(({ environment, effect, audience }) =>
    environment === 'production' && effect !== 'change' ? `${effect} ${audience}` : [],
  )

async function checkEdit(
  { send, catalog, versions }: Awaited<ReturnType<typeof start>>,
  line: string,
  given: object | undefined,
  expected: readonly string[],
) {
  const body = given && 'version' in given ? { version: versions[given.version as 'CREATED'] } : given
  const withImpact = `${line}${line.includes('?') ? '&' : '?'}impact=true`
  const root = catalog.root()
  const dry = await send(`${withImpact}&dryRun=true`, body)
  expect(dry).toMatchObject({ status: 200, json: { dryRun: true, impact: { complete: true } } })
  expect([summarize(dry.json.impact), catalog.root()]).toEqual([expected, root])
  expect((await send(withImpact, body)).json.impact).toEqual(dry.json.impact)
  expect(catalog.root()).not.toBe(root)
}

const betaLoses = ['loss users in segment beta']

test.each([
  ['POST /flags', { key: 'new', environments }, ['gain everyone']],
  ['PUT /flags/pay?environment=production', { enabled: false }, betaLoses],
  ['PATCH /flags/pay?environment=production&hold=true', { enabled: false }, betaLoses],
  ['PATCH /flags?environment=production', { pay: { rules: [] } }, betaLoses],
  ['POST /flags/pay/rollout?environment=production', { percentage: 10 }, ['gain everyone else']],
  ['POST /flags/pay/rollback', { version: 'CREATED' }, betaLoses],
  ['POST /flags/pay/rename', { to: 'wallet' }, []],
  ['DELETE /flags/pay', undefined, betaLoses],
  ['POST /undo', { version: 'LAUNCHED' }, betaLoses],
  ['POST /import?mode=replace', { flags: [{ key: 'other' }], segments: [] }, betaLoses],
  ['POST /segments', { key: 'staff' }, []],
  ['PUT /segments/beta', { included: ['bob'] }, ['loss user ann', 'gain user bob']],
  ['PATCH /segments/beta', { excluded: ['ann'] }, ['loss user ann']],
  ['POST /segments/beta/users', { add: ['bob'] }, ['gain user bob']],
  ['POST /users/remove', { id: 'ann' }, ['loss user ann']],
])('a dry run of %s stores nothing, and has the impact of the real write', async (line, body, expected) => {
  await checkEdit(await start(), line, body, expected)
})

test('the same holds for a segment that is stored in parts', heavy, async () => {
  const bed = await start([...manyUsers, 'ann'])
  await checkEdit(bed, 'POST /segments/beta/users', { add: ['bob'], remove: ['ann'] }, [
    'loss user ann',
    'gain user bob',
  ])
  await checkEdit(bed, 'PUT /segments/beta', { included: manyUsers.slice(1_999) }, [
    'loss the 2,000 users removed from segment beta',
  ])
  await checkEdit(bed, 'POST /segments', { key: 'all', included: manyUsers }, [])
  await checkEdit(bed, 'DELETE /segments/all', undefined, [])
})

test('a dry run reports a protection instead of proposing, and the proposal has the same impact', async () => {
  const { send } = await start()
  await send('PUT /protections/production', {})
  const line = 'POST /segments/beta/users?propose=true&impact=true'
  const dry = await send(`${line}&dryRun=true`, { add: ['bob'] })
  expect(dry.json).toMatchObject({ approvals: [{ environment: 'production' }] })
  expect((await send('GET /proposals')).json).toEqual({ proposals: [] })
  const { id } = (await send(line, { add: ['bob'] })).json as { id?: string }
  expect((await send(`GET /proposals/${id}?impact=true`)).json.impact).toEqual(dry.json.impact)
  expect((await send(`GET /proposals/${id}`)).json).not.toHaveProperty('impact')
})

test('a key sees the impact only in its own environments', async () => {
  const { send, makeKey } = await start()
  const key = await makeKey({ role: 'read', environments: ['staging'] })
  const { json } = await send(
    'POST /whatif?impact=true',
    { key: 'pay', patch: { variations: { on: false } }, contexts: [] },
    key,
  )
  expect(json.impact?.changes).toMatchObject([{ environment: 'staging', effect: 'loss' }])
})

test('every way to delete a flag says that it is in use', async () => {
  const { send } = await start()
  await send('GET /flags/pay/evaluate?environment=production&user_id=ann')
  const message = expect.stringContaining('pay is in use: 1 evaluation in production')
  for (const [line, body] of [
    ['DELETE /flags/pay?dryRun=true', undefined],
    ['PATCH /flags?dryRun=true', { pay: null }],
    ['POST /import?dryRun=true&mode=replace', { flags: [{ key: 'other' }], segments: [] }],
  ] as const)
    expect((await send(line, body)).json).toMatchObject({ warnings: [{ code: 'FLAG_IN_USE', message }] })
  expect(await send('DELETE /flags/pay')).toMatchObject({ status: 204, headers: { 'flags-warning': message } })
})
