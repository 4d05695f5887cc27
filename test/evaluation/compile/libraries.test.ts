import { createHash } from 'node:crypto'
import { sha256 } from '@noble/hashes/sha2.js'
import { expect, test } from 'vitest'
import { parseFlag } from '../../../src/evaluation/compile/check/parse.ts'
import { createCompilation, permissiveResolver } from '../../../src/evaluation/compile/compilation.ts'
import { compileSegment } from '../../../src/evaluation/compile/conditions/segment-tests.ts'
import {
  type Libraries,
  listRequiredLibraries,
  provideLibraries,
  requireLibrary,
} from '../../../src/evaluation/compile/libraries.ts'
import type { Condition, FlagDefinition, Operator, SegmentDefinition } from '../../../src/evaluation/model/model.ts'
import { createRuleset, type Ruleset } from '../../../src/evaluation/ruleset/ruleset.ts'

const ruled = (condition: Condition) => ({ rules: [{ if: { not: condition }, serve: { variation: 'on' } }] })
const compare = (op: Operator): Condition => ({ attribute: 'a', op, values: ['x'] })

test.each<[what: string, holder: Partial<FlagDefinition & SegmentDefinition>, names: string[]]>([
  ['a comparison of texts', ruled(compare('eq')), []],
  ['a pattern', ruled(compare('matches')), ['re2']],
  ['a pattern of Unleash', ruled(compare('unleash:REGEX')), ['foreign', 're2']],
  ['versions', ruled(compare('semverNeq')), ['semver']],
  ['versions of Unleash', ruled(compare('unleash:SEMVER_GT')), ['foreign', 'semver']],
  ['addresses', ruled(compare('notCidr')), ['ipaddr']],
  ['an address', ruled(compare('cidr')), ['ipaddr']],
  ['addresses of Unleash', ruled(compare('unleash:IN_CIDR')), ['foreign', 'ipaddr']],
  ['an expression', ruled({ jsonLogic: true }), ['jsonLogic']],
  ['an expression that a rule serves', { rules: [{ if: { all: [] }, serve: { jsonLogic: 'on' } }] }, ['jsonLogic']],
  ['an expression that the fallthrough serves', { fallthrough: { jsonLogic: 'on' } }, ['jsonLogic']],
  ['a condition on items', ruled({ some: 'a', if: compare('cidr') }), ['ipaddr']],
  ['a segment', { if: { all: [compare('cidr'), compare('matches')] } }, ['ipaddr', 're2']],
  [
    'a rollout of LaunchDarkly',
    { fallthrough: { rollout: { algorithm: 'launchdarkly', weights: [] } } },
    ['foreign', 'sha1'],
  ],
  [
    'a percentage of LaunchDarkly',
    ruled({ bucket: { algorithm: 'launchdarkly', salt: '', below: 1 } }),
    ['foreign', 'sha1'],
  ],
  ['a percentage of flagd', ruled({ bucket: { algorithm: 'flagd', salt: '', below: 1 } }), ['foreign']],
  ['a time of the week', ruled({ during: { days: ['mon'] } }), ['timeWindows']],
  ['another environment', { environments: { production: ruled(compare('matches')) } }, ['re2']],
  ['hidden ids', { idSalt: '' }, ['sha256']],
])('%s needs the libraries that it names', (_what, holder, names) => {
  expect([...listRequiredLibraries({ key: 'f', namespace: 'default', ...holder })].sort()).toEqual(names)
})

test('what needs a library that was not loaded is an error that names it, until a server brings all', () => {
  // Adds the rules after parsing, because a condition keeps its first compiled form.
  const flag = { ...parseFlag('default', { key: 'f', enabled: true }), ...ruled(compare('matches')) }
  const evaluate = (ruleset: Ruleset) => ruleset.draft(flag, 'default').evaluate({}, 0)
  const client = createRuleset()
  const re2 = requireLibrary('re2')
  provideLibraries({ re2: undefined } as unknown as Partial<Libraries>)
  const results = [evaluate(client), evaluate(createRuleset())]
  provideLibraries({ re2 })
  expect(results).toMatchObject([
    { errorDetails: 'rules[0].if.not needs the library re2, which was not loaded' },
    { value: true },
  ])
})

test('in a private ruleset ids stand as 96 bits of the SHA-256 of salt and id', () => {
  provideLibraries({ sha256 })
  const hidden = (id: string) => createHash('sha256').update(`salt ${id}`).digest().subarray(0, 12).toString('base64')
  const overrides = { group: { [hidden('g')]: 'on' } }
  const flag = parseFlag('default', { key: 'f', enabled: true, overrides, fallthrough: { variation: 'off' } })
  const draft = createRuleset().draft({ ...flag, idSalt: 'salt' }, 'default')
  const groups = ['g', 'g', 'h', hidden('g'), ['h', 'g'], '']
  expect(groups.map((group) => draft.evaluate({ group }, 0).value)).toEqual([true, true, false, false, true, false])

  const included = ['u', 'v'].map(hidden)
  const segment = { key: 's', namespace: 'default', included, excluded: [hidden('v')], idSalt: 'salt' }
  const holds = compileSegment(segment, createCompilation(permissiveResolver))
  const subjects = ['u', 'v', 'w', hidden('u')]
  expect(subjects.map((targetingKey) => holds({ targetingKey }, 0, undefined))).toEqual([true, false, false, false])
})
