import { expect, test } from 'vitest'
import { suggestSizeReduction } from '../../../../src/evaluation/compile/check/suggest-size-reduction.ts'

const long = 'a'.repeat(2_000)
const ids = Array.from({ length: 500 }, (_, index) => `user-${index}`)
const rule = { if: { attribute: 'id', op: 'in', values: ['1'] }, serve: { variation: 'on' } }

test.each([
  ['variations. Store large values elsewhere', { variations: { v1: long } }],
  ['descriptions. Shorten them', { rules: [{ ...rule, description: long }] }],
  ['values in conditions. Move long lists', { environments: { qa: { rules: [{ ...rule, if: { values: ids } }] } } }],
  ['individual targets. Move long lists', { overrides: { id: Object.fromEntries(ids.map((id) => [id, 'on'])) } }],
  ['rules. Combine similar rules', { rules: ids.map(() => rule) }],
])('the advice for a large flag names its %s', (advice, parts) => {
  expect(suggestSizeReduction({ key: 'terms', variations: { on: true }, ...parts })).toContain(
    `most of it is its ${advice}`,
  )
})
