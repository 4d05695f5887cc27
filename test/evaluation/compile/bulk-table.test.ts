import fc from 'fast-check'
import { expect, test } from 'vitest'
import { BulkTable } from '../../../src/evaluation/compile/bulk-table.ts'
import { Decisions } from '../../../src/evaluation/compile/deciding.ts'
import { inputCount } from '../../support/input-count.ts'
import { rulesetOf } from '../testbed.ts'

/** Few values, so that comparisons share them and contexts hit their limits. */
const text = fc.constantFrom('a', 'b', 'ab', 'ba', 'aba', '1', '1.2.0')
const number = fc.constantFrom(-1, 0, 1, 1.5, 2, 10)
const version = fc.constantFrom('1.2.0-rc.1', '1.2.0', 'v1.2', '1.2.0+7', '1.10.0', '2.0.0')
const attribute = fc.constantFrom('x', 'y')

const comparing = <Value>(ops: string, value: fc.Arbitrary<Value>) =>
  fc.record({
    attribute,
    op: fc.constantFrom(...ops.split(' ')),
    values: fc.array(value, { minLength: 1, maxLength: 2 }),
  })
const comparison = fc.oneof(
  comparing('eq in neq notIn startsWith endsWith contains', text),
  comparing('gt gte lt lte in', number),
  comparing('semverGt semverGte semverLt semverLte', version),
)
const condition = fc.oneof(
  comparison,
  comparison,
  fc.record({ all: fc.array(comparison, { minLength: 2, maxLength: 2 }) }),
  fc.constant({ segment: 's' }),
)
const variation = fc.constantFrom('on', 'off')
const flag = fc.record({
  enabled: fc.constantFrom(true, true, true, false),
  rules: fc.array(fc.record({ if: condition, serve: fc.record({ variation }) }), { maxLength: 3 }),
  prerequisites: fc.array(
    fc.record({
      flag: fc.nat(19).map((i) => `f-${i}`),
      variations: fc.tuple(variation),
      enabled: fc.constantFrom(true, undefined),
    }),
    { maxLength: 1 },
  ),
})
const value = fc.oneof(text, number, version, fc.constantFrom(undefined, null, true, '', ['a', 2], { a: 1 }))
const contexts = fc.array(fc.record({ targetingKey: text, x: value, y: value }), { minLength: 20, maxLength: 20 })

test('a table gives the results of its flags for texts, limits, segments and prerequisites, also for a selection', () => {
  const segment = { key: 's', included: ['a'], if: { attribute: 'x', op: 'eq', values: ['a'] } }
  fc.assert(
    fc.property(fc.array(flag, { minLength: 20, maxLength: 20 }), contexts, (settings, contexts) => {
      const definitions = settings.map((own, i) => ({
        ...own,
        key: `f-${i}`,
        prerequisites: own.prerequisites.filter(({ flag }) => flag !== `f-${i}`),
      }))
      const all = rulesetOf(definitions, [segment]).all('default', 'default')
      for (const flags of [all, all.slice(10)]) {
        const table = new BulkTable(flags)
        for (const context of contexts) {
          const found = Array.from(
            table.find(context, 0, new Decisions()),
            (number) => table.answers[number]?.evaluation,
          )
          const evaluated = flags.map((one) => one.evaluate(context, 0))
          expect(found).toEqual(evaluated.map((one) => (one.errorCode === undefined ? one : undefined)))
        }
      }
    }),
    { numRuns: inputCount(40) },
  )
})
