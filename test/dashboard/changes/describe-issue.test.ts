import { expect, test } from 'vitest'
import { describeIssue, parseIssues } from '../../../src/dashboard/changes/describe-issue.ts'

test('issues of a flag appear in the words of the page, without paths and basis points', () => {
  const path = 'environments["eu.prod"].rules[1].serve.rollout.weights'
  expect(
    describeIssue({ path, message: 'must sum to 10000, not 14000', cause: { code: 'WRONG_SUM', sum: 14_000 } }),
  ).toBe('Rule 2 in eu.prod: the percentages add up to 140%. Remove 40%.')
  expect(
    describeIssue({
      path: 'rules[0].if.values',
      message: 'must name at least one value',
      cause: { code: 'NO_VALUES' },
    }),
  ).toBe('Rule 1: enter at least one value')
  expect(describeIssue({ path: 'fallthrough.variation', message: 'names the variation "x"' })).toBe(
    'Everyone else: names the variation "x"',
  )
  expect(
    describeIssue({
      path: 'variations.normal.perMinute',
      message: 'must be at most 1000',
      cause: { code: 'TOO_HIGH', limit: 1_000 },
    }),
  ).toBe('Variation normal.perMinute: at most 1,000')
  expect(describeIssue({ path: 'variations', message: 'must have at least 1' })).toBe(
    'Variations: must have at least 1',
  )
  expect(describeIssue({ path: 'flags[2].rules[0]', message: 'has no effect: rules[1] is the same' })).toBe(
    'Flag 3 of the file, Rule 1: has no effect: Rule 2 is the same',
  )
  expect(describeIssue({ path: 'segments["eu.beta"]', message: 'is in use' })).toBe('eu.beta: is in use')
  expect(describeIssue({ path: 'flags.shop.environments.qa.fallthrough', message: 'is missing' })).toBe(
    'shop, Everyone else in qa: is missing',
  )
  expect(describeIssue({ path: '', message: 'there is no flag a' })).toBe('There is no flag a')
  expect(
    describeIssue({
      path: 'rules[0].if.segment',
      message: 'must be 1-128 characters of letters',
      cause: { code: 'WRONG_FORMAT' },
    }),
  ).toBe('Rule 1: enter a segment key')
})

test('the issues of an evaluation appear in the words of the page', () => {
  const text = 'environments.qa.rules[0].if.segment refers to the segment "x"; the flag takes too many steps'
  expect(parseIssues(text).map(describeIssue)).toEqual([
    'Rule 1 in qa: refers to the segment "x"',
    'The flag takes too many steps',
  ])
  expect(parseIssues('')).toEqual([])
})
