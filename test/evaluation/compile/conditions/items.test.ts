import { expect, test } from 'vitest'
import { evaluationStepsMax } from '../../../../src/base/limits.ts'
import { parseFlag } from '../../../../src/evaluation/compile/check/parse.ts'
import { explainEvaluation } from '../../../../src/evaluation/compile/explain/explanation.ts'
import type { EvaluationContext } from '../../../../src/evaluation/model/model.ts'
import { evaluate, rulesetOf } from '../../testbed.ts'

const flagOf = (condition: object) => ({
  key: 'f',
  enabled: true,
  rules: [{ if: condition, serve: { variation: 'on' } }],
  fallthrough: { variation: 'off' },
})
const holds = (condition: object, context: EvaluationContext) => evaluate(flagOf(condition), context).value

const compare = (attribute: string, op: string, ...values: unknown[]) => ({ attribute, op, values })
const dearInEuro = { all: [compare('price', 'gt', 100), compare('currency', 'eq', 'EUR')] }

test('some asks whether one item satisfies the whole condition, and not each part by another item', () => {
  const some = { some: 'orders', if: dearInEuro }
  const orders = [
    { price: 200, currency: 'USD' },
    { price: 20, currency: 'EUR' },
  ]
  expect(holds(some, { orders })).toBe(false)
  expect(holds(some, { orders: [...orders, { price: 101, currency: 'EUR' }] })).toBe(true)
})

test('every asks all items, of which there must be one', () => {
  const every = { every: 'orders', if: dearInEuro }
  const dear = { price: 101, currency: 'EUR' }
  expect(holds(every, { orders: [dear, dear] })).toBe(true)
  expect(holds(every, { orders: [dear, { price: 1, currency: 'EUR' }] })).toBe(false)
  expect(holds(every, { orders: [] })).toBe(false)
  expect(holds(every, {})).toBe(false)
})

test('an item that is no object is the attribute "item", and a single value is a list of one', () => {
  const some = {
    some: 'user.tags',
    if: { all: [compare('item', 'startsWith', 'eu-'), compare('item', 'endsWith', '-pro')] },
  }
  expect(holds(some, { user: { tags: ['eu-free', 'us-pro'] } })).toBe(false)
  expect(holds(some, { user: { tags: ['us-pro', 'eu-pro'] } })).toBe(true)
  expect(holds(some, { user: { tags: 'eu-pro' } })).toBe(true)
  expect(
    holds(
      { some: 'pairs', if: compare('item', 'eqJson', [1, 2]) },
      {
        pairs: [
          [2, 1],
          [1, 2],
        ],
      },
    ),
  ).toBe(true)
})

test('conditions on items nest, and attributes of the context around them are out of sight', () => {
  const nested = { some: 'teams', if: { every: 'members', if: compare('admin', 'eq', true) } }
  expect(
    holds(nested, { teams: [{ members: [{ admin: true }, { admin: false }] }, { members: [{ admin: true }] }] }),
  ).toBe(true)
  expect(holds({ some: 'teams', if: compare('plan', 'exists') }, { plan: 'pro', teams: [{}] })).toBe(false)
})

test.each([
  [{ segment: 's' }, 'segment'],
  [{ flag: 'g', variations: ['on'] }, 'flag'],
  [{ bucket: { salt: '', below: 5 } }, 'bucket'],
  [{ jsonLogic: true }, 'jsonLogic'],
])('%j is rejected on an item, wherever it stands in the condition', (condition, kind) => {
  expect(() => parseFlag('default', flagOf({ any: [{ some: 'a', if: { not: condition } }, { all: [] }] }))).toThrow(
    `rules[0].if.any[0].if.not.${kind} cannot be used within a condition on list`,
  )
  // Next to `some`, the condition is valid.
  expect(() => parseFlag('default', flagOf({ all: [{ some: 'a', if: { all: [] } }, condition] }))).not.toThrow()
})

test('a long list under a long condition is given up before it takes long', () => {
  const condition = {
    some: 'list',
    if: { any: Array.from({ length: 500 }, (_, i) => compare('item', 'contains', `${i}x`)) },
  }
  const list = Array.from({ length: 1_000 }, () => 'y')
  expect(evaluate(flagOf(condition), { list })).toMatchObject({
    reason: 'ERROR',
    errorDetails: expect.stringContaining(`more than ${evaluationStepsMax} steps`),
  })
})

test('the trace contains the list, or that it is missing', () => {
  const flag = rulesetOf([flagOf({ some: 'tags', if: compare('item', 'eq', 'x') })]).find('default', 'default', 'f')
  const stepOf = (context: EvaluationContext) =>
    explainEvaluation(flag!, context, 0).steps.find(({ kind }) => kind === 'some')
  expect(stepOf({ tags: ['y', 'x'] })).toMatchObject({
    at: 'rules[0].if',
    subject: 'tags',
    actual: ['y', 'x'],
    outcome: true,
  })
  expect(stepOf({})).toMatchObject({
    outcome: false,
    details: 'the list is empty and counts as a missing attribute',
  })
})
