import { expect, test } from 'vitest'
import { connect } from '../sdk/testbed.ts'
import { createTestbed } from './testbed.ts'

const long = '9007199254740993'
const rounded = '9007199254740992'
const flag = (a: string | number, rules = '[]') =>
  `{"key": "n", "type": "json", "enabled": true, "variations": {"a": ${a}}, "rules": ${rules}}`

test.each([
  ['variations.a.id', flag(`{"id": ${long}}`)],
  ['variations.a', flag(`-${long}`)],
  [
    'rules[0].if.values[1]',
    flag(1, `[{"if": {"attribute": "x", "op": "in", "values": [1, ${long}]}, "serve": {"variation": "a"}}]`),
  ],
])('a flag with a number at %s that JSON readers round is rejected', async (path, body) => {
  const { send } = await createTestbed()
  const response = await send('POST', '/flags', body)
  expect([response.status, response.json]).toMatchObject([
    422,
    { errors: [{ path, message: expect.stringContaining('use a string') }] },
  ])
  expect((await send('POST', '/flags', body.replaceAll(long, rounded))).status).toBe(201)
  expect((await send('POST', '/import', `{"flags": [${body}]}`)).status).toBe(422)
  expect((await send('PATCH', '/flags/n', `{"variations": {"b": ${long}}}`)).status).toBe(422)
  expect((await send('PUT', '/flags/n?environment=qa', `{"variations": {"b": ${long}}}`)).status).toBeLessThan(500)
})

const condition = `{"attribute": "x", "op": "eq", "values": [${long}]}`
const clause = `{"attribute": "x", "op": "in", "values": [${long}]}`
test.each([
  ['PUT' as const, '/segments/s', `{"included": ["ann"], "if": ${condition}}`],
  [
    'POST' as const,
    '/import',
    `{"flags": {"f": {"state": "ENABLED", "variants": {"a": ${long}}, "defaultVariant": "a"}}}`,
  ],
  ['POST' as const, '/import', `{"f": {"variations": {"a": ${long}}, "defaultRule": {"variation": "a"}}}`],
  [
    'POST' as const,
    '/import?format=launchdarkly',
    `{"flags": {}, "segments": {"s": {"key": "s", "version": 1, "salt": "x", "rules": [{"clauses": [${clause}]}]}}}`,
  ],
])('%s %s rejects such a number with the reason', async (method, path, body) => {
  const { send } = await createTestbed()
  const { status, text } = await send(method, path, body)
  expect([status, text]).toEqual([422, expect.stringContaining(long)])
  expect((await send(method, path, body.replaceAll(long, rounded))).status).toBeLessThan(300)
})

test('a number that an export contains can be imported again, though its double is another integer', async () => {
  const { send } = await createTestbed()
  const exported = 49663021475068180000
  expect(BigInt(exported)).not.toBe(49663021475068180000n)
  expect((await send('POST', '/import', `{"flags": [${flag(exported)}]}`)).status).toBe(200)
  expect((await send('GET', '/export')).text).toContain('49663021475068180000')
  expect((await send('POST', '/import', `{"flags": [${flag('49663021475068180001')}]}`)).status).toBe(422)
})

test('an import in YAML rejects such a number, and leaves out its flag alone where invalid ones are skipped', async () => {
  const { send } = await createTestbed()
  const yaml = (name: string) =>
    `{key: ${name}, enabled: true, variations: {a: {id: ${name === 'good' ? rounded : long}}}}`
  const document = `flags:\n  - ${yaml('good')}\n  - ${yaml('bad')}\n`
  const post = (query: string) => send('POST', `/import${query}`, document, { 'content-type': 'application/yaml' })
  expect((await post('')).json).toMatchObject({ errors: [{ path: 'flags[1].variations.a.id' }] })
  expect((await post('?skipInvalid=true')).json).toMatchObject({
    flags: { created: 1 },
    skipped: [{ path: 'flags[1].variations.a.id' }],
  })
  expect((await send('GET', '/flags/good')).text).toContain(rounded)
})

test('a context is compared by all digits of a number, whichever way it comes', async () => {
  const { send } = await createTestbed()
  const rule = (value: unknown, variation: string) => ({
    if: { attribute: 'account', op: 'eq', values: [value] },
    serve: { variation },
  })
  const variations = { text: 'text', number: 'number', none: 'none' }
  const rules = [rule(long, 'text'), rule(Number(rounded), 'number')]
  const definition = { key: 'f', type: 'string', enabled: true, variations, rules, fallthrough: { variation: 'none' } }
  expect((await send('PUT', '/flags/f', definition)).status).toBe(201)
  const client = await connect({ bootstrap: { flags: [definition as never] } })
  for (const [account, expected] of [
    [long, 'text'],
    [rounded, 'number'],
    ['9007199254740995', 'none'],
    ['123456789012345678901234567890', 'none'],
  ] as const) {
    const context = `{"context": {"targetingKey": "u", "account": ${account}}}`
    expect((await send('POST', '/ofrep/v1/evaluate/flags/f', context)).json).toMatchObject({ variant: expected })
    expect((await send('GET', `/flags/f/evaluate?account=${account}`)).json).toMatchObject({ variation: expected })
    const native = `{"flagKey": "f", "default": ${account}, ${context.slice(1)}`
    expect((await send('POST', '/evaluate', native)).json).toMatchObject({ variation: expected })
    const explained = (await send('GET', `/flags/f/audit?account=${account}`)).json
    expect(explained).toMatchObject({ result: { variation: expected } })
    expect(client.getVariation('f', { account: BigInt(account) })).toBe(expected)
  }
})
