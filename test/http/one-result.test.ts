import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { EvaluationContext } from '../../src/evaluation/model/model.ts'
import { inputCount } from '../support/input-count.ts'
import { createTestbed, type Testbed } from './testbed.ts'

/**
 * Every API must return the same result. A query has only strings and a body has types. Attributes have the type that
 * the rules compare them with, because a query cannot distinguish 21 from "21". Otherwise they are arbitrary.
 */

/** `npm run test:fuzz` runs more cases. A failure prints the seed and the path to replay it. */
const numRuns = inputCount()

type Value = string | number | boolean
type Context = Readonly<Record<string, Value | readonly Value[]>>

const word = fc.constantFrom('a', 'b', 'ab', 'A', '', '99', 'true', 'é&=+ %')
const number = fc.oneof(fc.integer({ min: -3, max: 12 }), fc.constantFrom(21, 1.5, 1e21, -0.25))
const instantMs = fc.constantFrom(0, 1_700_000_000_000, 1_767_225_600_000)
const instantText = fc.constantFrom('2026-01-01T00:00:00Z', '2023-11-14', '1999-12-31T23:59:59+02:00')
const version = fc.constantFrom('1', '1.2', 'v1.2.0', '1.2.3', '2.0.0-rc.1', '10.0.19045.1', 'x')
const address = fc.constantFrom('10.0.0.1', '192.168.1.1', '2001:db8::1', 'localhost')

/** The values of an attribute, the operators that compare it, and their operands. */
interface Kind {
  readonly value: fc.Arbitrary<Value>
  readonly operand: fc.Arbitrary<unknown>
  readonly operators: readonly string[]
}

const equality = ['eq', 'neq', 'in', 'notIn']
const lists = ['arrayContainsAny', 'arrayContainsAll']
const kinds: Readonly<Record<string, Kind>> = {
  plan: {
    value: word,
    operand: word,
    operators: [
      ...equality,
      ...lists,
      'contains',
      'notContains',
      'startsWith',
      'endsWith',
      'matches',
      'textLt',
      'textGte',
    ],
  },
  age: { value: fc.oneof(number, word), operand: number, operators: [...equality, ...lists, 'lt', 'lte', 'gt', 'gte'] },
  beta: { value: fc.oneof(fc.boolean(), word), operand: fc.boolean(), operators: [...equality, ...lists] },
  since: {
    value: fc.oneof(instantMs, instantText, word),
    operand: fc.oneof(instantMs, instantText),
    operators: ['before', 'after'],
  },
  version: {
    value: version,
    operand: fc.constantFrom('1', '1.2', '1.2.3', '2.0.0-rc.1'),
    operators: ['semverEq', 'semverNeq', 'semverLt', 'semverLte', 'semverGt', 'semverGte', 'semverRange'],
  },
  ip: { value: address, operand: fc.constantFrom('10.0.0.0/8', '::/0'), operators: ['cidr', 'notCidr'] },
}
const names = Object.keys(kinds)

const comparison = fc.constantFrom(...Object.entries(kinds)).chain(([attribute, { operand, operators }]) =>
  fc.record({
    attribute: fc.constant(attribute),
    op: fc.constantFrom(...operators, 'exists', 'notExists'),
    values: fc.array(operand, { minLength: 1, maxLength: 3 }),
    caseInsensitive: fc.boolean(),
  }),
)
const condition = fc
  .array(
    comparison.map(({ values, ...rest }) => (rest.op.toLowerCase().endsWith('exists') ? rest : { ...rest, values })),
    { minLength: 1, maxLength: 3 },
  )
  .chain((all) => fc.constantFrom<object>({ all }, { any: all }, { not: { all } }))
const half = { rollout: { weights: ['on', 'off'].map((variation) => ({ variation, weight: 5_000 })) } }
const serve = fc.constantFrom<object>({ variation: 'on' }, { variation: 'off' }, half)
const variation = fc.constantFrom('on', 'off')
const flag = fc.record({
  enabled: fc.constant(true),
  rules: fc.array(fc.record({ if: condition, serve }), { minLength: 1, maxLength: 6 }),
  overrides: fc.dictionary(
    fc.constantFrom('plan', 'group', 'targetingKey'),
    fc.dictionary(fc.constantFrom('a', 'b', 'u1'), variation),
  ),
  fallthrough: serve,
})

const oneOrMany = (value: fc.Arbitrary<Value>) =>
  fc.oneof({ weight: 3, arbitrary: value }, fc.array(value, { minLength: 1, maxLength: 3 }))
const context: fc.Arbitrary<Context> = fc.record(
  {
    targetingKey: fc.constantFrom('u1', 'u2', 'u3'),
    group: oneOrMany(fc.constantFrom('a', 'b', 'c')),
    ...Object.fromEntries(names.map((name) => [name, oneOrMany((kinds[name] as Kind).value)])),
  },
  { requiredKeys: ['targetingKey'] },
) as fc.Arbitrary<Context>

function queryOf(asked: Context, userName: string): string {
  const query = new URLSearchParams()
  for (const [name, value] of Object.entries(asked)) {
    const texts = (Array.isArray(value) ? value : [value]).map(String)
    for (const text of texts) query.append(name === 'targetingKey' ? userName : name, text)
  }
  return query.toString()
}

/** Returns the result of each API. */
async function results({ send, catalog }: Testbed, asked: Context): Promise<Record<string, string>> {
  const { targetingKey, ...attributes } = asked
  const query = queryOf(asked, 'user_id')
  const resultOf = async (from: ReturnType<typeof send>, of: (json: never) => object) => {
    const { variation, variant = variation, reason } = of((await from).json as never) as Record<string, string>
    return `${variant} ${reason}`
  }
  const direct = catalog.ruleset.find('default', 'default', 'f')?.evaluate(asked as EvaluationContext, Date.now())
  const body = { flagKey: 'f', context: asked }
  const whole = (json: object) => json
  return {
    library: `${direct?.variation} ${direct?.reason}`,
    get: await resultOf(send('GET', `/flags/f/evaluate?${query}`), whole),
    audit: await resultOf(send('GET', `/flags/f/audit?${query}`), ({ result }: { result: object }) => result),
    post: await resultOf(send('POST', '/evaluate', body), whole),
    tutorial: await resultOf(
      send('POST', '/evaluate', { flag_key: 'f', user_context: { id: targetingKey, attributes } }),
      whole,
    ),
    batch: await resultOf(
      send('POST', '/evaluate/batch', { requests: [body] }),
      ({ results }: { results: [object] }) => results[0],
    ),
    ofrep: await resultOf(send('POST', '/ofrep/v1/evaluate/flags/f', { context: asked }), whole),
    bulk: await resultOf(
      send('POST', '/ofrep/v1/evaluate/flags', { context: asked }),
      ({ flags }: { flags: [object] }) => flags[0],
    ),
  }
}

test('GET, audit, POST, batch, OFREP and the library answer alike, texts in a query or types in a body', async () => {
  const bed = await createTestbed()
  let varied = 0
  await fc.assert(
    fc.asyncProperty(flag, fc.array(context, { minLength: 1, maxLength: 4 }), async (definition, contexts) => {
      const put = await bed.send('PUT', '/flags/f', definition)
      expect(put.status, put.text).toBeLessThan(300)
      for (const asked of contexts) {
        const all = await results(bed, asked)
        const [first, ...others] = new Set(Object.values(all))
        expect(others, JSON.stringify(all)).toEqual([])
        if (first?.endsWith('TARGETING_MATCH')) varied++
      }
    }),
    { numRuns },
  )
  // Confirms that the rules had an effect. Flags without any match would also agree.
  expect(varied).toBeGreaterThan(numRuns / 4)
})

test('GET /features has exactly the flags that are on for the same version, groups and user by POST', async () => {
  const bed = await createTestbed()
  const asked = fc.record(
    {
      targetingKey: fc.constantFrom('u1', 'u2', 'u3'),
      group: oneOrMany(fc.constantFrom('a', 'b', 'c')),
      version: oneOrMany(version),
    },
    { requiredKeys: ['targetingKey'] },
  ) as fc.Arbitrary<Context>
  await fc.assert(
    fc.asyncProperty(flag, asked, async (definition, wanted) => {
      await bed.send('PUT', '/flags/f', definition)
      const { value } = (await bed.send('POST', '/evaluate', { flagKey: 'f', context: wanted })).json as {
        value: boolean
      }
      const { json } = await bed.send('GET', `/features?${queryOf(wanted, 'user')}`)
      expect(json).toEqual({ features: value ? ['f'] : [] })
    }),
    { numRuns },
  )
})
