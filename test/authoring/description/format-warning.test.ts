import { expect, test } from 'vitest'
import { formatWarning } from '../../../src/authoring/description/format-warning.ts'

test.each([
  [
    'environments["eu.prod"].rules[1]',
    'has no effect: environments["eu.prod"].rules[0] matches all users of this rule.',
    'Rule 2 in eu.prod has no effect: rule 1 matches all users of this rule.',
  ],
  [
    'flags.pay.environments.qa.fallthrough.rollout.weights',
    '"on" goes to 0.5 % of the users',
    'The rollout of the flag pay in qa: "on" goes to 0.5% of the users.',
  ],
  ['fallthrough.rollout.guards[0].then', 'has no effect', 'Guard 1 has no effect.'],
  ['rules[0].serve.rollout.coverage', 'is removed', 'The coverage of rule 1 is removed.'],
  ['environments.prod', 'is in no other flag', 'The environment prod is in no other flag.'],
  ['variations["a.b"]', 'is never served', 'The variation a.b is never served.'],
  [
    'flags.pay.enabled',
    'is false, so tax serves its off variation',
    'The flag pay is off, so tax serves its off variation.',
  ],
  ['segments[2].if', 'never matches', 'The condition of segment 3 of the file never matches.'],
  ['rollout_percentage', 'is ignored', 'The property rollout_percentage is ignored.'],
  ['', 'the segment is empty', 'The segment is empty.'],
  ['fallthrough', 'Services will not receive pay.', 'Services will not receive pay.'],
])('the warning at "%s" is a sentence without a path', (path, message, sentence) => {
  expect(formatWarning({ path, message })).toBe(sentence)
})
