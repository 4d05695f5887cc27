import { expect, test } from 'vitest'
import { type ExceededLimit, findExceededLimits } from '../../../src/evaluation/ruleset/exceeded-limits.ts'
import { rulesetOf } from '../testbed.ts'

test('flags and segments that exceed a limit for new ones are found, and no others', () => {
  const condition = (count: number) => ({ attribute: 'a', op: 'matches', values: Array(count).fill('x') })
  const rules = [{ if: condition(1_200), serve: { variation: 'on' } }]
  const ruleset = rulesetOf(
    [{ key: 'light' }, { key: 'heavy', rules }, { key: 'heavy-in-qa', environments: { qa: { rules } } }],
    [
      { key: 'small', if: condition(900) },
      { key: 'large', if: condition(1_200) },
    ],
  )
  const found: ExceededLimit[] = []
  for (const _ of findExceededLimits(ruleset, found));
  expect(found.map(({ kind, key }) => `${kind} ${key}`)).toEqual(['flag heavy', 'flag heavy-in-qa', 'segment large'])
  expect(found[0]?.message).toContain('can take')
})
