import { Ajv } from 'ajv'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { checkVariationValues } from '../../../../src/evaluation/model/values/value-schema.ts'
import { inputCount } from '../../../support/input-count.ts'

const limits = { type: 'object', properties: { max: { type: 'integer', default: 5 } }, required: ['max'] }

test.each([
  ['a value of another type', limits, { max: 'ten' }, 'variations.a.max'],
  ['a missing property, also with a default', limits, {}, 'variations.a.max'],
  ['an item', { type: 'array', items: { type: 'number' } }, [1, 'x'], 'variations.a[1]'],
  ['an item at its place', { prefixItems: [{ type: 'number' }], items: false }, [1, 2], 'variations.a[1]'],
  ['a value outside a list', { enum: ['red', 'blue'] }, 'green', 'variations.a'],
  ['an unknown property', { ...limits, additionalProperties: false }, { max: 1, min: 0 }, 'variations.a.min'],
  ['a missing property without a schema', { required: ['max'] }, {}, 'variations.a.max'],
  ['another object than the only one', { const: { max: 1 } }, { max: 2 }, 'variations.a'],
  ['a pattern', { type: 'object', properties: { a: { pattern: '(a+)+$' } } }, {}, 'schema.properties.a.pattern'],
  ['a reference', { anyOf: [{ $ref: '#' }] }, {}, 'schema.anyOf[0].$ref'],
  ['a pattern for names', { propertyNames: { pattern: '(a+)+$' } }, {}, 'schema.propertyNames.pattern'],
  ['an unknown type', { type: 'strin' }, 'x', 'schema.type'],
])('%s is an issue with its path', (_what, schema, value, path) => {
  expect(checkVariationValues({ schema, variations: { a: value } })).toMatchObject([{ path }])
})

test('valid values have no issues, and large ones are rejected quickly', () => {
  expect(checkVariationValues({ schema: limits, variations: { a: { max: 10, more: true }, b: { max: 0 } } })).toEqual(
    [],
  )
  expect(
    checkVariationValues({
      schema: { type: 'object', properties: { default: { type: 'string' } } },
      variations: { a: { default: 1 } },
    }),
  ).toMatchObject([{ path: 'variations.a.default' }])
  const anyOf = Array.from({ length: 2_000 }, (_, index) => ({ const: index }))
  const value = Array.from({ length: 5_000 }, () => -1)
  expect(checkVariationValues({ schema: { type: 'array', items: { anyOf } }, variations: { a: value } })).toMatchObject(
    [{ message: 'is too large to check with the schema' }],
  )
})

const names = fc.constantFrom('a', 'b', 'c')
const { json, schema } = fc.letrec<{ json: unknown; schema: object | boolean }>((tie) => {
  const inner = tie('schema')
  const several = fc.array(inner, { minLength: 1, maxLength: 3 })
  const size = fc.nat(2)
  const depth = { maxDepth: 3 }
  const type = fc.constantFrom('string', 'number', 'integer', 'boolean', 'null', 'object', 'array')
  const values = fc.uniqueArray(tie('json'), { minLength: 1, maxLength: 3, selector: (one) => JSON.stringify(one) })
  const optional = <T>(model: { [K in keyof T]: fc.Arbitrary<T[K]> }) => fc.record(model, { requiredKeys: [] })
  return {
    json: fc.oneof(
      depth,
      fc.constantFrom(0, 1, 2, 1.5, 'a', 'b', '', true, false, null),
      fc.array(tie('json'), { maxLength: 3 }),
      fc.dictionary(names, tie('json'), { maxKeys: 2, noNullPrototype: true }),
    ),
    schema: fc.oneof(
      depth,
      fc.boolean(),
      optional({ type: fc.oneof(type, fc.uniqueArray(type, { minLength: 1 })), minLength: size, maximum: size }),
      fc.oneof(fc.record({ enum: values }), fc.record({ const: tie('json') })),
      optional({ anyOf: several, oneOf: several, allOf: several, not: inner }),
      optional({
        properties: fc.dictionary(names, inner, { maxKeys: 2, noNullPrototype: true }),
        required: fc.uniqueArray(names, { maxLength: 2 }),
        additionalProperties: inner,
        propertyNames: inner,
        minProperties: size,
      }),
      optional({ items: inner, contains: inner, maxItems: size, uniqueItems: fc.boolean() }),
    ),
  }
})

test('values match a schema like in another implementation', () => {
  const ajv = new Ajv({ strict: false, validateFormats: false })
  fc.assert(
    fc.property(schema, fc.array(json, { minLength: 5, maxLength: 5 }), (keywords, values) => {
      const validate = ajv.compile(keywords)
      const definition = { schema: keywords as never, variations: Object.fromEntries(values.entries()) as never }
      const faulty = new Set(
        checkVariationValues(definition).map(({ path }) => Number(/^variations\.(\d)/.exec(path)?.[1])),
      )
      expect(values.map((_, index) => !faulty.has(index))).toEqual(values.map((value) => validate(value)))
    }),
    { numRuns: inputCount() },
  )
})
