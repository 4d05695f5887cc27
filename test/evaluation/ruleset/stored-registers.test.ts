import { expect, test } from 'vitest'
import type { RegisterChange } from '../../../src/base/register.ts'
import { parseFlag } from '../../../src/evaluation/compile/check/parse.ts'
import { explainEvaluation } from '../../../src/evaluation/compile/explain/explanation.ts'
import { type Generation, splitFlag } from '../../../src/evaluation/ruleset/registers.ts'
import type { RegisterValue } from '../../../src/evaluation/ruleset/ruleset.ts'
import { schemaVersion } from '../../../src/evaluation/ruleset/schema-version.ts'
import { created, edited, rulesetFrom, stamp, stamped } from '../testbed.ts'

const text = (write: RegisterChange | undefined) => write?.value && JSON.parse(new TextDecoder().decode(write.value))
const flagOf = (more: object = {}) => parseFlag('default', { key: 'f', enabled: true, ...more })
const newborn: Generation = { birth: '', ended: '' }

const register = (key: string, content: unknown, at = stamp(9)): RegisterValue => {
  const bytes = typeof content === 'string' ? content : JSON.stringify(content)
  return { key, stamp: at, value: new TextEncoder().encode(bytes) }
}
const header = { schema: 1, birth: stamp(1), ended: '' }

const ruled = (condition: object, serve: object = { variation: 'on' }) => ({
  rules: [{ if: { not: condition }, serve }],
})
const rollout = (more: object) => ({
  rollout: { weights: [5_000, 5_000].map((weight, i) => ({ variation: i === 0 ? 'on' : 'off', weight })), ...more },
})
const action = 'then'
const guards = [{ event: 'error', against: 'on', [action]: 'off' }]
const bucket = { salt: 's', below: 5 }

test.each<[what: string, flag: object, schemas: number[]]>([
  ['an operator of old', ruled({ attribute: 'a', op: 'in', values: ['x'] }), [1, 1, 1]],
  ['an operator of flagd', ruled({ attribute: 'a', op: 'flagd:in', values: ['x'] }), [1, 1, 2]],
  ['a newer operator', ruled({ attribute: 'a', op: 'sizeGt', values: [1] }), [1, 1, 2]],
  ['a condition on some items', ruled({ some: 'a', if: { all: [] } }), [1, 1, 2]],
  ['a condition on all items', ruled({ every: 'a', if: { all: [] } }), [1, 1, 2]],
  ['a recurring time', ruled({ during: { days: ['mon'] } }), [1, 1, 3]],
  ['a share of the subjects', ruled({ bucket }), [1, 1, 1]],
  [
    'a share of the subjects as GO Feature Flag finds it',
    ruled({ bucket: { ...bucket, algorithm: 'goff' } }),
    [1, 1, 2],
  ],
  ['a rollout', { fallthrough: rollout({ algorithm: 'flagd' }) }, [1, 1, 1]],
  ['a rollout of GO Feature Flag', { fallthrough: rollout({ algorithm: 'goff' }) }, [1, 1, 2]],
  ['a rollout of GO Feature Flag in a rule', ruled({ all: [] }, rollout({ algorithm: 'goff' })), [1, 1, 2]],
  ['a rollout of LaunchDarkly', { fallthrough: rollout({ algorithm: 'launchdarkly' }) }, [1, 1, 3]],
  ['several attributes', { fallthrough: rollout({ bucketBy: ['user', 'device'] }) }, [1, 1, 3]],
  [
    'a prerequisite that a disabled flag cannot meet',
    { prerequisites: [{ flag: 'g', variations: ['off'], enabled: true }] },
    [1, 1, 3],
  ],
  ['a guard', { fallthrough: rollout({ guards }) }, [1, 1, 2]],
  ['a bandit', { fallthrough: rollout({ bandit: { event: 'buy' } }) }, [1, 1, 2]],
  ['a name', { name: 'F' }, [2, 1, 1]],
  ['a schema of its values', { schema: { type: 'boolean' } }, [3, 1, 1]],
  ['readers', { availableTo: ['server'] }, [3, 1, 1]],
  ['a fixed time', ruled({ attribute: 'a', op: 'after', values: ['2027-01-01'] }), [1, 1, 1]],
  ['a relative time', ruled({ attribute: 'a', op: 'after', values: ['-30d'] }), [1, 1, 3]],
  ['a lifecycle', { lifecycle: 'permanent' }, [2, 1, 1]],
  ['an end', { expectedUntil: '2027-01-01T00:00:00Z' }, [2, 1, 1]],
  [
    'an experiment',
    { experiment: { control: 'on', events: [{ name: 'buy', kind: 'count', better: 'up' }] } },
    [2, 1, 1],
  ],
  ['a schedule of its switch', { switchSchedule: [{ at: '2026-01-01', enabled: true }] }, [1, 2, 1]],
])(
  'for %s registers name the oldest schema that can read them, so that an older node goes on with what it knows',
  (_what, flag, schemas) => {
    expect(splitFlag(flagOf(flag), newborn).map((write) => text(write).schema)).toEqual(schemas)
  },
)

test('with a register of a newer schema, the node keeps its last readable form and reports it', () => {
  const flag = flagOf()
  const ruleset = rulesetFrom(created(flag))
  ruleset.apply([
    register('flag|default|f|targeting|default', {
      ...header,
      schema: schemaVersion + 1,
      data: { rules: 'of tomorrow' },
    }),
  ])
  const found = ruleset.find('default', 'default', 'f')
  expect(found?.evaluate({}, 0).value).toBe(true)
  expect(found?.fault).toBe(
    `schema ${schemaVersion + 1} requires a newer release than this node, which supports ${schemaVersion}`,
  )
  expect(found?.version).toBe(stamp(9))
  expect(ruleset.size()).toEqual({ flags: 1, segments: 0, faults: 1 })
  const unseen = rulesetFrom(created(flag), [
    register('flag|default|f|targeting|default', { ...header, schema: schemaVersion + 1, data: 1 }),
  ])
  expect(unseen.find('default', 'default', 'f')?.evaluate({}, 0).errorCode).toBe('PARSE_ERROR')
})

const noRegister = 'is not a register: its envelope has the wrong shape'
const garbage: [name: string, content: unknown, why: string][] = [
  ['no JSON', '{"schema":1,', noRegister],
  ['no object', '7', noRegister],
  ['null', 'null', noRegister],
  ['no envelope', { data: {} }, noRegister],
  ['half a schema', { ...header, schema: 1.5, data: {} }, noRegister],
  ['no birth', { ...header, birth: 1, data: {} }, noRegister],
  ['no end', { ...header, ended: null, data: {} }, noRegister],
  ['an author without a name', { ...header, by: 7, data: {} }, noRegister],
  ['no data', header, 'has the wrong shape: '],
  ['the wrong shape', { ...header, data: { rules: [{ if: 5 }], enabled: 1 } }, 'has the wrong shape: '],
  [
    'nesting without end',
    `{"schema":1,"birth":"","ended":"","data":${'['.repeat(50_000)}${']'.repeat(50_000)}}`,
    'is not a register: it is nested too deep',
  ],
  ['a prototype', '{"schema":1,"birth":"","ended":"","data":{"__proto__":{"enabled":true}}}', 'has the wrong shape: '],
]

test.each(garbage)('a register with %s costs its own flag and no other', (_name, content, why) => {
  const deps = {
    definition: 'definition',
    'switch|default': 'switch of "default"',
    'targeting|default': 'targeting of "default"',
  }
  for (const [part, name] of Object.entries(deps)) {
    const ruleset = rulesetFrom(created(flagOf()), created(parseFlag('default', { key: 'other', enabled: true })))
    ruleset.apply([register(`flag|default|f|${part}`, content)])
    const broken = ruleset.find('default', 'default', 'f')
    expect(broken?.evaluate({}, 0)).toMatchObject({ value: undefined, reason: 'ERROR', errorCode: 'PARSE_ERROR' })
    expect(explainEvaluation(broken!, {}, 0).evaluation).toEqual(broken?.evaluate({}, 0))
    expect(broken?.fault).toContain(`the ${name} ${why}`)
    expect(ruleset.find('default', 'default', 'other')?.evaluate({}, 0).value).toBe(true)
    expect(ruleset.size()).toEqual({ flags: 2, segments: 0, faults: 1 })
    ruleset.apply(stamped(splitFlag(flagOf(), ruleset.generation('flag', 'default', 'f')), stamp(10)))
    expect(ruleset.find('default', 'default', 'f')?.evaluate({}, 0).value).toBe(true)
  }
})

test('an invalid register of an environment affects only that environment', () => {
  const ruleset = rulesetFrom(created(flagOf({ environments: { qa: {}, eu: {} } })))
  ruleset.apply([register('flag|default|f|targeting|qa', { ...header, data: { rules: 1 } })])
  const value = (environment: string) => ruleset.find('default', environment, 'f')?.evaluate({}, 0).value
  expect([value('default'), value('eu'), value('qa')]).toEqual([true, true, undefined])
})

test('an invalid merge affects only the contexts that reach the invalid part', () => {
  const flag = flagOf({
    variations: { on: true, off: false, blue: 'b' },
    rules: [{ if: { attribute: 'plan', op: 'eq', values: ['pro'] }, serve: { variation: 'blue' } }],
    fallthrough: { variation: 'on' },
  })
  const { blue: _blue, ...rest } = flag.variations
  const withoutBlue = { ...flag, variations: rest }
  const found = rulesetFrom(created(flag), edited(flag, withoutBlue, { birth: stamp(1), ended: '' }, stamp(2))).find(
    'default',
    'default',
    'f',
  )
  expect(found?.evaluate({}, 0)).toEqual({ value: true, variation: 'on', reason: 'DEFAULT' })
  expect(found?.evaluate({ plan: 'pro' }, 0)).toEqual({
    value: undefined,
    variation: undefined,
    reason: 'ERROR',
    errorCode: 'PARSE_ERROR',
    errorDetails: 'rules[0].serve.variation refers to the variation "blue", which does not exist',
  })
})

test('an unknown operator affects only the contexts that reach it', () => {
  const rules = [
    { if: { attribute: 'a', op: 'eq', values: ['x'] }, serve: { variation: 'on' } },
    { if: { attribute: 'a', op: 'ofTomorrow' }, serve: { variation: 'on' } },
  ]
  const targeting = register('flag|default|f|targeting|default', {
    ...header,
    data: { rules, fallthrough: { variation: 'off' } },
  })
  const found = rulesetFrom(created(flagOf()), [targeting]).find('default', 'default', 'f')
  expect(found?.evaluate({ a: 'x' }, 0).value).toBe(true)
  expect(found?.evaluate({ a: 'y' }, 0)).toMatchObject({
    errorCode: 'PARSE_ERROR',
    errorDetails: 'rules[1].if.op "ofTomorrow" is not an operator',
  })
})
