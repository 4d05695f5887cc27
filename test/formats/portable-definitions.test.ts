import { expect, test } from 'vitest'
import { attributeValues } from '../../scripts/vectors/edge-cases.ts'
import { flagWith } from '../../scripts/vectors/generator.ts'
import { provideAllLibraries } from '../../src/evaluation/compile/all-libraries.ts'
import type { Condition, Json, Rule } from '../../src/evaluation/model/model.ts'
import {
  flagdOperatorNames,
  goffOperatorNames,
  launchDarklyOperatorNames,
  unleashOperatorNames,
} from '../../src/evaluation/model/operator-names.ts'
import { toPortableFlag } from '../../src/formats/portable/portable-definitions.ts'
import { LocalRuleset } from '../../src/sdk/ruleset/local-ruleset.ts'
import { heavy } from '../support/heavy.ts'

/** Returns every imported comparison of the attribute `a` with a value, including invalid ones. */
function importedConditions(value: Json): Condition[] {
  const operators = [...flagdOperatorNames, ...goffOperatorNames, ...launchDarklyOperatorNames, ...unleashOperatorNames]
  const a = { var: 'a' }
  const expressions: Json[] = [
    ...['==', '===', '!=', '!==', '<', '<=', '>', '>=', 'in', 'starts_with', 'ends_with'].flatMap((name) => [
      { [name]: [a, value] },
      { [name]: [value, a] },
      { [name]: [{ var: 'b.a' }, value] },
      { [name]: [{ var: ['a', ''] }, value] },
      { [name]: [{ var: ['b.a', value] }, value] },
      { [name]: [value, { var: ['a', []] }] },
      { [name]: [-1, a, value] },
    ]),
    ...['=', '!=', '<', '<=', '>', '>=', '^', '~'].map((name) => ({ sem_ver: [a, name, value] })),
    { in: [a, [value, 'pro']] },
    { or: [{ '!': [a] }, { '==': [a, value] }] },
    { and: [{ '!!': a }, a, { '!=': [a, value] }] },
    { '!': a },
    ...['a', [], ['a', 'b.a'], ['b.trim'], [value]].flatMap((missing): Json[] => [{ missing }, { '!': { missing } }]),
    ...[0, 1, 2, 3].map((count) => ({ missing_some: [count, ['a', 'b.a']] })),
  ]
  return [
    ...operators.map((op) => ({ attribute: 'a', op, values: [value] })),
    { attribute: 'a', op: 'unleash:STR_CONTAINS', values: [value], caseInsensitive: true },
    ...expressions.map((jsonLogic) => ({ jsonLogic })),
  ]
}

provideAllLibraries()
const variations = { on: true, off: false, true: true, false: false }
const flagOf = (rule: Rule) => flagWith('f', { variations, rules: [{ id: 'r', ...rule }] })
const matching = (condition: Condition) => flagOf({ if: condition, serve: { variation: 'on' } })
const serving = (jsonLogic: Json) => flagOf({ if: { all: [] }, serve: { jsonLogic } })
const contexts = [
  {},
  { 'b.a': 'pro' },
  { b: [{ a: 'pro' }] },
  { b: 'pro' },
  { b: null },
  { b: {} },
  ...attributeValues.map((a) => ({ a, b: { a } })),
]

function resultsOf(flag: ReturnType<typeof flagOf>): string[] {
  const ruleset = new LocalRuleset('default')
  ruleset.take({ flags: [JSON.parse(JSON.stringify(flag))], segments: [] })
  return contexts.map((context) => {
    const { variation, reason, ruleId, errorCode } = ruleset.find('f')?.evaluate(context, 0) ?? {}
    return errorCode ?? `${variation} ${reason} ${ruleId}`
  })
}

function differencesFor(value: Json): string[] {
  const flags = importedConditions(value).flatMap((condition) => {
    if (!('jsonLogic' in condition)) return [matching(condition)]
    const { jsonLogic } = condition
    return [
      matching(condition),
      serving(jsonLogic),
      serving({ if: [{ '!==': [{ var: 'a' }, 'DE'] }, { if: [jsonLogic, 'on'] }] }),
    ]
  })
  return flags.flatMap((flag) => {
    const expected = resultsOf(flag)
    // Nodes store no invalid rules.
    if (expected.includes('PARSE_ERROR')) return []
    const index = resultsOf(toPortableFlag(flag)).findIndex((result, at) => result !== expected[at])
    return index < 0 ? [] : [JSON.stringify([flag.rules, contexts[index], expected[index]])]
  })
}

test('rewritten rules keep their results', () => {
  expect(differencesFor('istanbul')).toEqual([])
})

test('rewritten rules keep their results for each kind of constant', heavy, () => {
  const values = [
    null,
    true,
    0,
    -7,
    21,
    2.5,
    '',
    '21',
    'true',
    'ΟΔΟΣ',
    'v1.2',
    '1.2.3-alpha',
    '2026-03-29T01:00:00Z',
    ['a'],
  ]
  expect(values.flatMap(differencesFor)).toEqual([])
})

test.each([
  matching({ jsonLogic: { '==': [{ var: 'account.plan' }, 'pro'] } }),
  matching({ jsonLogic: { '==': [{ var: 'plan' }, null] } }),
  matching({ jsonLogic: { in: ['beta', { var: ['groups', []] }] } }),
  matching({ attribute: 'plan', op: 'goff:eq', values: ['premium'] }),
  serving({
    if: [{ in: ['@example.com', { var: 'email' }] }, 'on', { if: [{ '===': [{ var: 'beta' }, true] }, 'off'] }],
  }),
])('an ordinary comparison never needs a node: $rules', (flag) => {
  expect(JSON.stringify(toPortableFlag(flag))).not.toMatch(/jsonLogic|goff:/)
})
