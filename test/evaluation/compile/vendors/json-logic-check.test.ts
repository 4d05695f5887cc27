import { expect, test } from 'vitest'
import { checkJsonLogic } from '../../../../src/evaluation/compile/vendors/json-logic-check.ts'
import type { Json } from '../../../../src/evaluation/model/model.ts'

const tags = { var: 'tags' }

test.each<[what: string, expression: Json, steps: number]>([
  ['a constant', 'on', 1],
  ['nothing', null, 1],
  ['an object without an operator', {}, 1],
  ['an attribute', tags, 2],
  ['each item of a list, and the list', [1, 'a', tags], 5],
  ['an operator and its operands', { '==': [tags, 'x'] }, 5],
  ['the body of a loop as often as the list is long', { map: [[1, 2, 3], tags] }, 5 + 3 * 2],
  [
    'the body as often as the longest list of a context',
    { some: [tags, { '==': [{ var: 'a' }, 'x'] }] },
    3 + 1_000 * 5,
  ],
  ['what a loop begins with', { reduce: [[1, 2], tags, [7, 8]] }, 3 + 4 + 2 * 2],
  ['a list that takes longer than it can be long', { all: [{ map: [tags, 1] }, true] }, 1_004 + 1_004],
  ['loops in loops', { none: [tags, { filter: [tags, true] }] }, 3 + 1_000 * 1_003],
])('%s: the maximum number of steps of an expression', (_what, expression, steps) => {
  expect(checkJsonLogic(expression, '')).toEqual({ faults: [], steps, changesAnytime: false })
})

test.each<[expression: Json, path: string, message: string]>([
  [{ if: [true, { '==': 1, '!=': 2 }] }, 'at.if[1]', 'must have a single property, the operator'],
  [{ 'no operator': [{ var: 'a' }] }, 'at', '"no operator" is not an operator of flagd\'s JsonLogic'],
  [{ '!': { '%%': 1 } }, 'at["!"]', '"%%" is not an operator of flagd\'s JsonLogic'],
  [{ map: tags }, 'at.map', 'must contain a list and an expression for its items'],
  [{ filter: [tags] }, 'at.filter', 'must contain a list and an expression for its items'],
  [
    { reduce: [tags, { some: [tags, { cat: ['a', 'b'] }] }] },
    'at.reduce[1].some[1]',
    '"cat" is not allowed in a "reduce"',
  ],
  [{ reduce: [tags, { merge: [1] }] }, 'at.reduce[1]', '"merge" is not allowed in a "reduce"'],
])('%j is rejected at %s: %s', (expression, path, message) => {
  expect(checkJsonLogic(expression, 'at').faults).toEqual([{ path, message }])
})

test('what a reduce goes through may be put together, and so may what other loops give', () => {
  const list = { merge: [tags, tags] }
  expect(checkJsonLogic({ reduce: [list, { var: 'current' }, list] }, '').faults).toEqual([])
  expect(checkJsonLogic({ map: [tags, { cat: ['a', { var: '' }] }] }, '').faults).toEqual([])
})
