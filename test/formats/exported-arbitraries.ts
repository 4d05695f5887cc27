import fc from 'fast-check'

/** Random flags and contexts for exports to formats with JsonLogic. Few names and values make matches likely. */

const word = fc.constantFrom('a', 'ab', 'b', 'B', '', '5', '1.2', 'true', 'ü')
const number = fc.oneof(fc.integer({ min: -3, max: 12 }), fc.constantFrom(1.5, -0.25, 1e-7))
const version = fc.constantFrom('1.0.0', 'v1.2', '2', '1.2.3-rc.1')
const attribute = fc.constantFrom('targetingKey', 'plan', 'age', 'group')
const one = <T>(value: fc.Arbitrary<T>) => fc.array(value, { minLength: 1, maxLength: 3 })

const operators: Record<string, fc.Arbitrary<unknown[]>> = {
  eq: one(fc.oneof(word, number, fc.boolean())),
  neq: one(fc.oneof(word, number, fc.boolean())),
  in: one(word),
  contains: one(word),
  startsWith: one(word),
  endsWith: one(word),
  gt: one(number),
  lte: one(number),
  between: fc.constant([0, 5]),
  modulo: fc.constant([3, 1]),
  exists: fc.constant([]),
  notExists: fc.constant([]),
  arrayContainsAll: one(word),
  'flagd:in': one(word),
}

const comparison = fc.oneof(
  fc
    .constantFrom(...Object.keys(operators))
    .chain((op) => fc.record({ attribute, op: fc.constant(op), values: operators[op] as fc.Arbitrary<unknown[]> })),
  fc.constant({ segment: 'staff' }),
  fc.constant({ flag: 'parent', variations: ['on'] }),
)
const condition = fc.oneof(
  { weight: 3, arbitrary: comparison },
  one(comparison).map((all) => ({ all })),
  one(comparison).map((any) => ({ any })),
  comparison.map((not) => ({ not })),
)

const variation = fc.constantFrom('on', 'off', 'blue')
const targeting = fc.record(
  {
    offVariation: variation,
    overrides: fc.dictionary(
      fc.constantFrom('targetingKey', 'group', 'age'),
      fc.dictionary(fc.constantFrom('a', 'b', '5', 'true'), variation),
    ),
    rules: fc.array(fc.record({ if: condition, serve: fc.record({ variation }) }), { maxLength: 3 }),
    fallthrough: fc.record({ variation }),
    prerequisites: fc.constant([{ flag: 'parent', variations: ['off', 'blue'] }]),
  },
  { requiredKeys: ['rules', 'fallthrough'] },
)

const variations = { on: 'A', off: 'B', blue: 'C' }

/** A flag `f`, and what it refers to: the flag `parent` and the segment `staff`. */
export const exportedFlags = fc.tuple(targeting, targeting, comparison).map(([own, parents, member]) => {
  const { prerequisites: _, ...parent } = parents
  const isFree = !('flag' in member) && !('segment' in member)
  const rules = parent.rules.filter((rule) => !JSON.stringify(rule).includes('"flag"'))
  return {
    flags: [
      { key: 'parent', variations, enabled: true, ...parent, rules },
      { key: 'f', variations, enabled: true, ...own },
    ],
    segments: [{ key: 'staff', included: ['a'], excluded: ['b'], ...(isFree && { if: member }) }],
  }
})

const value = fc.oneof(
  word,
  number,
  fc.boolean(),
  version,
  fc.constant(null),
  fc.array(fc.oneof(word, number), { maxLength: 3 }),
)

export const exportedContexts = fc.array(
  fc.record(
    { targetingKey: fc.constantFrom('a', 'b', '5', 'user-1'), plan: value, age: value, group: value },
    { requiredKeys: [] },
  ),
  { minLength: 8, maxLength: 8 },
)
