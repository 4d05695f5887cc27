import { expect, test } from 'vitest'
import { adminKey, createGuardedTestbed } from './access-keys.ts'
import { createTestbed } from './testbed.ts'

const rules = [{ id: 'de', if: { attribute: 'country', op: 'eq', values: ['DE'] }, serve: { variation: 'on' } }]
const checkout = { key: 'checkout', enabled: true, rules, fallthrough: { variation: 'off' } }

test('an audit shows the flag, the result and every step with what was compared', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', checkout)
  const audit = await send('GET', '/flags/checkout/audit?user_id=u&country=FR')
  expect(audit.json).toMatchObject({
    flag: { key: 'checkout' },
    environment: 'default',
    context: { targetingKey: 'u', country: 'FR' },
    result: { value: false, variation: 'off', reason: 'DEFAULT' },
  })
  const { steps } = audit.json as { steps: object[] }
  const compared = {
    kind: 'condition',
    at: 'rules[0].if',
    subject: 'country',
    op: 'eq',
    actual: 'FR',
    expected: ['DE'],
    outcome: false,
  }
  expect(steps[0]).toEqual({ kind: 'switch', at: 'enabled', outcome: true })
  expect(steps).toContainEqual(compared)
  expect(steps.at(-1)).toMatchObject({ at: 'fallthrough', outcome: 'off' })
  expect((await send('GET', '/flags/nope/audit')).status).toBe(404)
})

test('POST /evaluate explains where it is asked to, and answers the same', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', checkout)
  const body = { flagKey: 'checkout', context: { country: 'DE' } }
  const plain = await send('POST', '/evaluate', body)
  const explained = await send('POST', '/evaluate?explain=true', body)
  const { steps, ...response } = explained.json as { steps: object[] }
  expect(response).toEqual(plain.json)
  expect(steps.length).toBeGreaterThan(1)
  expect((await send('POST', '/evaluate?explain=1', body)).status).toBe(400)
})

test('a key that may only evaluate gets no explanation, because it shows rules and segments', async () => {
  const { as, makeKey } = await createGuardedTestbed()
  await as(adminKey, 'POST', '/flags', { key: 'f' })
  const secret = await makeKey({ role: 'evaluate' })
  const body = { flagKey: 'f', context: {} }
  expect((await as(secret, 'POST', '/evaluate', body)).status).toBe(200)
  expect((await as(secret, 'POST', '/evaluate?explain=true', body)).status).toBe(403)
  expect((await as(secret, 'POST', '/evaluate/batch?explain=true', { requests: [body] })).status).toBe(403)
  expect((await as(adminKey, 'POST', '/evaluate?explain=true', body)).status).toBe(200)
})

test.each([
  [true, 'number', 1],
  [true, 'string', 'true'],
  [true, 'json', true],
])('%s as %s is %s', async (_value, as, expected) => {
  const { send } = await createTestbed()
  await send('POST', '/flags', checkout)
  const response = await send('POST', '/evaluate', { flagKey: 'checkout', context: { country: 'DE' }, as })
  expect(response.json).toMatchObject({ value: expected, reason: 'TARGETING_MATCH' })
})

test('what cannot be cast gives the default and TYPE_MISMATCH', async () => {
  const { send } = await createTestbed()
  const flag = { key: 'a', enabled: true, type: 'string', variations: { x: 'seven' }, fallthrough: { variation: 'x' } }
  await send('POST', '/flags', flag)
  const response = await send('POST', '/evaluate', { flagKey: 'a', as: 'number', default: 7 })
  expect(response.status).toBe(200)
  expect(response.json).toMatchObject({ value: 7, reason: 'ERROR', errorCode: 'TYPE_MISMATCH' })
})

test('what-if lists the users who would get another value from a draft, and stores nothing', async () => {
  const { send, catalog } = await createTestbed()
  await send('POST', '/flags', checkout)
  const root = catalog.root()
  const contexts = [{ country: 'DE' }, { country: 'FR' }, { country: 'AT' }]
  const values = ['DE', 'AT']
  const flag = { ...checkout, rules: [{ ...rules[0], if: { attribute: 'country', op: 'in', values } }] }
  const response = await send('POST', '/whatif', { flag, contexts })
  expect(response.json).toMatchObject({
    key: 'checkout',
    changed: 1,
    results: [
      { changes: false },
      { changes: false },
      { context: { country: 'AT' }, before: { value: false }, after: { value: true }, changes: true },
    ],
  })
  expect(catalog.root()).toBe(root)
  const unborn = await send('POST', '/whatif', { flag: { ...flag, key: 'unborn' }, contexts: [{}] })
  expect(unborn.json).toMatchObject({ changed: 1, results: [{ before: null, after: { value: false } }] })
})

test('what if refuses a draft that PUT would refuse', async () => {
  const { send } = await createTestbed()
  expect((await send('POST', '/whatif', { flag: { key: 'a', x: 1 }, contexts: [] })).json).toMatchObject({
    code: 'MALFORMED',
  })
  const nonsense = { key: 'a', fallthrough: { variation: 'nope' } }
  expect((await send('POST', '/whatif', { flag: nonsense, contexts: [] })).json).toMatchObject({ code: 'INVALID' })
})

test('a time in a URL can contain an unencoded +', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', checkout)
  const [date] = new Date(Date.now() + 1_000).toISOString().split('.')
  for (const url of [
    `/flags/checkout/audit?at=${date}+00:00`,
    `/audit?from=${date}+00:00`,
    `/reports/changes?since=${date}+01:00`,
  ])
    expect([url, (await send('GET', url)).status]).toEqual([url, 200])
  const wrong = await send('GET', '/flags/checkout/audit?at=yesterday')
  expect(wrong).toMatchObject({ status: 400, json: { detail: expect.stringMatching(/^query\.at: /) } })
})

test('a batch evaluates each flag with its rules of an earlier time', async () => {
  const { send } = await createTestbed()
  const created = await send('POST', '/flags', checkout)
  const { updatedAt } = created.json as { updatedAt: string }
  await expect.poll(() => Date.now()).toBeGreaterThan(Date.parse(updatedAt))
  await send('PATCH', '/flags/checkout', { enabled: false })
  await send('POST', '/flags', { key: 'newer' })
  const requests = ['checkout', 'newer'].map((flagKey) => ({ flagKey, context: { country: 'DE' } }))
  const now = await send('POST', '/evaluate/batch?explain=true', { requests })
  expect(now.json).toMatchObject({ results: [{ reason: 'DISABLED' }, { variation: 'off' }] })
  const then = await send('POST', `/evaluate/batch?at=${updatedAt}`, { requests: [...requests, {}] })
  expect(then.json).toMatchObject({
    results: [{ variation: 'on', ruleId: 'de' }, { code: 'FLAG_NOT_FOUND' }, { status: 400 }],
  })
})
