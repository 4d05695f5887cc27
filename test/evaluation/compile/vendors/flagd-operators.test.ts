import { expect, test } from 'vitest'
import { murmur32 } from '../../../../src/base/hashing/hash.ts'
import { flagdOperators } from '../../../../src/evaluation/compile/vendors/flagd-operators.ts'

const { starts_with, ends_with, sem_ver, fractional } = flagdOperators

test.each([
  [['abc', 'ab'], true, false],
  [['abc', 'bc'], false, true],
  [['abc', 1], null, null],
  [[1, 'a'], null, null],
  [['abc'], null, null],
  [['abc', 'a', 'b'], null, null],
  ['ab', null, null],
])('starts_with of %j gives %j and ends_with %j', (operands, starts, ends) => {
  expect([starts_with(operands, {}), ends_with(operands, {})]).toEqual([starts, ends])
})

test.each([
  ['=', ['1.2.3', 'v1.2.3'], ['1.2.4', '1.2.3-rc']],
  ['!=', ['1.2.4'], ['1.2.3']],
  ['<', ['1.2.2'], ['1.2.3', '1.2.4']],
  ['<=', ['1.2.2', '1.2.3', '1.2'], ['1.2.4', '1.3']],
  ['>=', ['1.2.3', '2', '1.2.4'], ['1.2.2']],
  ['>', ['1.2.4', '10'], ['1.2.3', '1.2.2']],
  ['^', ['1.9.0', '1'], ['2.2.3', '0.2.3']],
  ['~', ['1.2.9', 'V1.2'], ['1.3.0', '2.2.3']],
])('sem_ver compares by %s', (operator, holding, failing) => {
  for (const version of holding) expect(sem_ver([version, operator, '1.2.3'], {}), version).toBe(true)
  for (const version of failing) expect(sem_ver([version, operator, '1.2.3'], {}), version).toBe(false)
})

test('sem_ver gives null for what is no version, operator or list of three', () => {
  const senseless = [
    ['1.2.3', '=', 'x'],
    ['x1', '=', '1.2.3'],
    ['1.2.x', '=', '1.2.3'],
    ['1.2.3', '==', '1.2.3'],
    ['1.2.3', 'constructor', '1.2.3'],
    ['1.2.3', '='],
    ['1.2.3', '=', '1.2.3', 1],
    '1.2.3',
  ]
  for (const operands of senseless) expect(sem_ver(operands, {})).toBeNull()
})

const data = { targetingKey: 'u', $flagd: { flagKey: 'f' } }
const share = (text: string, sum: number) => Math.floor((murmur32(text) * sum) / 2 ** 32)

test('fractional hashes the flag key and the targeting key, or the text that it is given', () => {
  const arms = Array.from({ length: 1_000 }, (_, i) => [i])
  expect(fractional(arms, data)).toBe(share('fu', 1_000))
  expect(fractional(['own text', ...arms], data)).toBe(share('own text', 1_000))
  expect(fractional(['own text', ...arms], { $flagd: { flagKey: 'f' } })).toBe(share('own text', 1_000))
})

test.each<[what: string, operands: unknown, data: Parameters<typeof fractional>[1], result: unknown]>([
  [
    'the arm that has a weight',
    [
      ['a', 0],
      ['b', 1],
      ['c', 0],
    ],
    data,
    'b',
  ],
  [
    'no arm below nothing',
    [
      ['a', -5],
      ['b', 1],
    ],
    data,
    'b',
  ],
  ['null where an arm names none', [[]], data, null],
  ['null for an arm of null', [[null, 1]], data, null],
  ['nothing without a subject', [['a', 1]], { $flagd: { flagKey: 'f' } }, null],
  ['nothing in a loop', [['a', 1]], { targetingKey: 'u' }, null],
  ['nothing for an item that is missing', [['a', 1]], null, null],
  ['nothing for an empty list', [], data, null],
  ['nothing for what is no list', 'a', data, null],
  ['nothing for an arm that is no list', [['a', 1], 'b'], data, null],
  ['nothing for an arm of three', [['a', 1, 2]], data, null],
  ['nothing for half a weight', [['a', 1.5]], data, null],
  ['nothing for an arm that is an object', [[{}, 1]], data, null],
  ['nothing where all weights are 0', [['a', 0]], data, null],
  ['the arm of the greatest weight', [['a', 2_147_483_647]], data, 'a'],
  [
    'nothing above the greatest weight',
    [
      ['a', 2_147_483_647],
      ['b', 1],
    ],
    data,
    null,
  ],
])('fractional gives %s', (_what, operands, given, result) => {
  expect(fractional(operands, given)).toBe(result)
})
