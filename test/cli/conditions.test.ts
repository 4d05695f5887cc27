import { expect, test } from 'vitest'
import { parseCondition } from '../../src/cli/input/parse-condition.ts'
import { createMeshToAsk } from './mesh-to-ask.ts'

const rules = [{ if: { all: [{ attribute: 'account', op: 'eq', values: ['17'] }] } }]

test.each([
  ['appVersion >= 2.4.0', 'semverGte', '2.4.0'],
  ['appVersion < v3.0.0-beta.1', 'semverLt', 'v3.0.0-beta.1'],
  ['appVersion >= 2.4', 'gte', 2.4],
  ['price >= 2.4', 'gte', 2.4],
])('%j has the operator %s', (text, op, value) => {
  expect(parseCondition(text, rules)).toMatchObject({ op, values: [value] })
})

test.each<[text: string, values: unknown[]]>([
  ['appVersion eq 2.10', ['2.10']],
  ['appVersion semverGte 2', ['2']],
  ['id in 007,8', ['007', 8]],
  ['price gt 2.10', [2.1]],
  ['age eq 30', [30]],
  ['beta eq true', [true]],
  ['beta in TRUE, "True"', [true, 'TRUE', 'True']],
  ['account in 17,18', ['17', '18']],
  ['account eq 17,18', ['17', '18']],
  ['country in DE, AT', ['DE', 'AT']],
  ['country in DE,AT,', ['DE', 'AT']],
  ['country in DE\r\nAT\r\n', ['DE', 'AT']],
  ['company in Marks and Spencer', ['Marks and Spencer']],
  ['company in "This and that in one", or', ['This and that in one', 'or']],
  ['company in "Acme, Inc.", Beta', ['Acme, Inc.', 'Beta']],
  ['company in "a;b", "2", 2', ['a;b', '2', 2]],
  ['user eq 175928847299117063', ['175928847299117063']],
  ['device eqJson {"os":"ios","v":1}, 7', [{ os: 'ios', v: 1 }, 7]],
  ['price between 1.5, 7', [1.5, 7]],
  ['device eqJson ios', ['ios']],
  ['age gt 21,5', [21.5]],
  ['price lte 1.234,5', [1234.5]],
  ['price gt 7,5;8,5', [7.5, 8.5]],
  ['price between 1,5; 7,5', [1.5, 7.5]],
  ['age between 18,65', [18, 65]],
  ['age eq 18, 21', [18, 21]],
  ['country IN DE,AT', ['DE', 'AT']],
  ['country in [DE, AT]', ['DE', 'AT']],
  ['country notIn ("DE", "AT")', ['DE', 'AT']],
  ['age between [18, 65]', [18, 65]],
  ['tag in [beta] x, "[y]"', ['[beta] x', '[y]']],
  ['name matches [A-Z]', ['[A-Z]']],
])('%j compares with %j', (text, values) => {
  expect(parseCondition(text, rules)).toMatchObject({ values })
})

test.each([
  ['plan = pro', 'eq', 'pro'],
  ['plan == pro', 'eq', 'pro'],
  ['plan != pro', 'neq', 'pro'],
  ['age < 18', 'lt', 18],
  ['age <= 17,5', 'lte', 17.5],
  ['age > 17', 'gt', 17],
  ['age >= 18', 'gte', 18],
])('%j has the operator %s', (text, op, value) => {
  expect(parseCondition(text, [])).toEqual({ attribute: text.split(' ')[0], op, values: [value] })
})

test('"segment KEY" refers to a segment, unless it compares an attribute of that name', () => {
  expect(parseCondition('segment beta-testers', [])).toEqual({ segment: 'beta-testers' })
  expect(parseCondition('segment exists', [])).toEqual({ attribute: 'segment', op: 'exists' })
  expect(parseCondition('segment eq a', [])).toEqual({ attribute: 'segment', op: 'eq', values: ['a'] })
})

test('a rule for the attribute user_id warns that targetingKey is the user', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'f', '--on')
  const add = async (condition: string) =>
    (await run('rule', 'add', 'f', '--if', condition, '--serve', 'on', '--only')).err
      .match(/^warning: .*\n/gm)
      ?.join('') ?? ''
  expect(await add('user_id eq ann')).toBe('warning: user_id is an attribute. To match the user, use targetingKey\n')
  expect(await add('targetingKey eq ann')).toBe('')
})

test('a rule for the attribute segment warns how to name a segment', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'f', '--on')
  await run('segment', 'beta', '--add', 'ann')
  const add = async (condition: string) =>
    (await run('rule', 'add', 'f', '--if', condition, '--serve', 'on', '--only')).err
      .match(/^warning: .*\n/gm)
      ?.join('') ?? ''
  expect(await add('segment = beta')).toBe(
    'warning: segment is an attribute here. For the users of a segment, use "segment beta"\n',
  )
  expect(await add('segment beta')).toBe('')
})

test('semicolons between values are an error, because values may contain them', () => {
  expect(() => parseCondition('country in DE;AT', [])).toThrow('Separate values with commas')
})

test.each([
  ['price gt 1,234', 'must be written as 1.234 or 1234'],
  ['device eqJson {"os":', 'must be JSON'],
  ['{"attribute": "country"', 'is not JSON'],
  ['{"attribute": "account", "op": "eq", "values": [9007199254740993]}', 'use a string'],
])('%j is an error', (text, message) => {
  expect(() => parseCondition(text, [])).toThrow(message)
})

test.each([
  ['city in Rock and roll in Ulm', ['Rock and roll in Ulm'], 'Quote each condition separately'],
  ['country in DE && segment beta', ['DE && segment beta'], 'Quote each condition separately'],
  ['country = DE OR plan = pro', ['DE OR plan = pro'], 'Add a rule for each condition'],
  ['tier eq 1,2', [1, 2], 'the value of tier eq must be written as 1.2, or as 1, 2 for two values'],
])('%j has a warning, because it can have another meaning', async (text, values, advice) => {
  const { run } = await createMeshToAsk()
  await run('create', 'f')
  const added = await run('rule', 'add', 'f', '--if', text, '--serve', 'on')
  expect(added).toMatchObject({ code: 0, err: expect.stringContaining(advice) })
  const { rules } = JSON.parse((await run('rule', 'list', 'f', '--json')).out)
  expect(rules).toMatchObject([{ if: { values } }])
})

test('the type of a flag and of its properties decides how settings are read', async () => {
  const { run } = await createMeshToAsk()
  const flag = async () => JSON.parse((await run('get', 'f', '--json')).out)
  await run('create', 'f', '--type', 'string', '--variation', 'a=2.10', 'b=true')
  expect(await flag()).toMatchObject({ type: 'string', variations: { a: '2.10', b: 'true' } })
  await run('set', 'f', 'variations.a=7', 'owner=42', 'tags=web, 2024', 'metadata.release=2.10', 'metadata.ticket=7')
  expect(await flag()).toMatchObject({
    variations: { a: '7', b: 'true' },
    owner: '42',
    tags: ['web', '2024'],
    metadata: { release: '2.10', ticket: 7 },
  })
  await run('set', 'f', 'owner=null')
  expect(await flag()).not.toHaveProperty('owner')
  await run('rollout', 'f', '50', '--variation', 'a')
  const bucketBy = async (text: string) => {
    await run('set', 'f', `fallthrough.rollout.bucketBy=${text}`)
    return (await flag()).fallthrough.rollout.bucketBy
  }
  expect([await bucketBy('company'), await bucketBy('userId,deviceId')]).toEqual(['company', ['userId', 'deviceId']])
})

test.each([
  [['a=light', 'b=1'], { type: 'string', variations: { a: 'light', b: '1' } }],
  [['a=1', 'b=2.5'], { type: 'number', variations: { a: 1, b: 2.5 } }],
  [['a=true', 'b=false'], { type: 'boolean', variations: { a: true, b: false } }],
  [['a={"x":1}', 'b=2'], { type: 'json', variations: { a: { x: 1 }, b: 2 } }],
  [['--type', 'number', 'a=1,5', 'b=2'], { type: 'number', variations: { a: 1.5, b: 2 } }],
])('a flag created with %j has the type of its values', async (variations, flag) => {
  const { run } = await createMeshToAsk()
  const options = variations[0] === '--type' ? variations.splice(0, 2) : []
  await run('create', 'f', ...options, '--variation', ...variations)
  expect(JSON.parse((await run('get', 'f', '--json')).out)).toMatchObject(flag)
})

test.each([
  [['a={x:1}', 'b={}'], { type: 'json', variations: { a: '{x:1}', b: {} } }, 'a is the text {x:1}, which is not JSON'],
  [['a={x:1}', 'b=c'], { type: 'string', variations: { a: '{x:1}', b: 'c' } }, '{x:1} is a string, not JSON'],
  [['a=0,5', 'b=1'], { type: 'string', variations: { a: '0,5', b: '1' } }, 'For numbers, add --type number'],
  [['a=TRUE', 'b=FALSE'], { type: 'string', variations: { a: 'TRUE', b: 'FALSE' } }, 'add --type boolean'],
  [['a=1', 'a=2'], { type: 'number', variations: { a: 2 } }, 'a has several values. The last one counts'],
])('a flag created with %j has a warning, because another one can be meant', async (variations, flag, warning) => {
  const { run } = await createMeshToAsk()
  const made = await run('create', 'f', '--variation', ...variations)
  expect(made).toMatchObject({ code: 0, err: expect.stringContaining(warning) })
  expect(JSON.parse((await run('get', 'f', '--json')).out)).toMatchObject(flag)
})

test('tags with a comma between them are found together and alone', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'f', '--tag', 'a,b')
  await run('create', 'g', '--tag', 'a')
  const found = async (tag: string) => JSON.parse((await run('list', '--tag', tag, '--json')).out).flags.length
  expect([await found('a,b'), await found('a'), await found('b'), await found('b,c')]).toEqual([1, 2, 1, 0])
})

test('a variation of another type than its flag is an error', async () => {
  const { run } = await createMeshToAsk()
  const made = await run('create', 'f', '--type', 'number', '--variation', 'a=1,234')
  expect(made).toMatchObject({ code: 2, err: expect.stringContaining('a must be a number, not "1,234"') })
})

test('a rollout to an unset variable changes nothing', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'f', '--on')
  await run('rollout', 'f', '25')
  expect(await run('rollout', 'f', '')).toMatchObject({ code: 2, err: expect.stringContaining('percentages is empty') })
  expect((await run('rollout', 'f', '7,5')).out).toContain('7.5%')
})

test('an error about an API key does not contain it', async () => {
  const { run, env } = await createMeshToAsk()
  env.FLAGS_API_KEY = 'flags_abc\nflags_def'
  const { code, err } = await run('members')
  expect(code).toBe(1)
  expect(err).toContain('FLAGS_API_KEY')
  expect(err).not.toMatch(/abc|def/)
})

test('addresses of nodes may end with a comma', async () => {
  const { run, env } = await createMeshToAsk()
  env.FLAGS_URL = `${env.FLAGS_URL},`
  expect((await run('members')).code).toBe(0)
})

test('the last of several values of a property counts, with a warning', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'f')
  const err = 'warning: owner has several values. The last one counts\n'
  expect(await run('set', 'f', 'owner=a', 'owner=b')).toMatchObject({ code: 0, err })
  expect(JSON.parse((await run('get', 'f', '--json')).out)).toMatchObject({ owner: 'b' })
  const part = 'metadata.a is a part of a property that has another value.\n'
  expect(await run('set', 'f', 'metadata=', 'metadata.a=1')).toMatchObject({ code: 2, err: part })
  await run('set', 'f', 'rolloutPercentage=7,5 %')
  await run('set', 'f', 'enabled=TRUE', 'metadata={"a": 1}', 'metadata.b=2')
  expect((await run('list')).out).toContain('On for 7.5%')
  const { enabled, metadata } = JSON.parse((await run('get', 'f', '--json')).out)
  expect({ enabled, metadata }).toEqual({ enabled: true, metadata: { a: 1, b: 2 } })
})

test('an empty argument, as from a missing variable, is a usage error', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'f')
  for (const argv of [
    ['on', 'f', ''],
    ['history', ''],
    ['rollback', 'f', ''],
    ['export', ''],
    ['webhooks', 'remove', ''],
  ])
    expect(await run(...argv)).toMatchObject({ code: 2, err: expect.stringMatching(/^The argument \w+ is empty\./) })
})
