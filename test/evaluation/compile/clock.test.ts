import { expect, test } from 'vitest'
import { parseFlag } from '../../../src/evaluation/compile/check/parse.ts'
import type { CompiledFlag } from '../../../src/evaluation/compile/compiled-flag.ts'
import { explainEvaluation } from '../../../src/evaluation/compile/explain/explanation.ts'
import { created, rulesetOf } from '../testbed.ts'

const switchSchedule = [
  { at: '2026-06-01T00:00:00Z', enabled: true },
  { at: '2026-06-02T00:00:00Z', enabled: false },
]
const firstMs = Date.parse('2026-06-01')
const dayMs = 86_400_000

function find(flags: readonly object[], key = 'f', segments: readonly object[] = []): CompiledFlag {
  const found = rulesetOf(flags, segments).find('default', 'default', key)
  if (!found) throw new Error('the flag is not there')
  return found
}

test('a flag is on and off by its schedule, and before it as it says itself', () => {
  const flag = find([{ key: 'f', enabled: false, switchSchedule }])
  const at = (nowMs: number) => flag.evaluate({}, nowMs)
  expect(at(firstMs - 1)).toEqual({ value: false, variation: 'off', reason: 'DISABLED' })
  expect(at(firstMs)).toEqual({ value: true, variation: 'on', reason: 'STATIC' })
  expect(at(firstMs + dayMs - 1).value).toBe(true)
  expect(at(firstMs + dayMs).reason).toBe('DISABLED')
  expect(flag).toMatchObject({ constant: false, changesOnSchedule: true, changesAnytime: false })
  expect(find([{ key: 'f', enabled: true, switchSchedule }]).evaluate({}, firstMs - 1).value).toBe(true)
})

test('an environment inherits a switch whole, or has its own', () => {
  const environments = {
    inherits: { offVariation: 'on' },
    off: { enabled: false },
    later: { switchSchedule: [{ at: '2026-07-01', enabled: true }] },
  }
  const ruleset = rulesetOf([{ key: 'f', enabled: false, switchSchedule, environments }])
  const isOn = (environment: string, day: string) =>
    explainEvaluation(ruleset.find('default', environment, 'f')!, {}, Date.parse(day)).steps[0]?.outcome
  const days = ['2026-05-31', '2026-06-01', '2026-07-01']
  expect(days.map((day) => isOn('inherits', day))).toEqual([false, true, false])
  expect(days.map((day) => isOn('off', day))).toEqual([false, false, false])
  expect(days.map((day) => isOn('later', day))).toEqual([false, false, true])
})

test('a schedule that a merge made senseless leaves the flag as it is without', () => {
  const ruleset = rulesetOf([])
  const broken = { ...parseFlag('default', { key: 'f', enabled: true }), switchSchedule: [{ at: 'x', enabled: false }] }
  ruleset.apply(created(broken))
  const flag = ruleset.find('default', 'default', 'f')
  expect(flag?.evaluate({}, firstMs)).toMatchObject({ value: true })
  expect(flag).toMatchObject({
    fault: 'switchSchedule[0].at must be a valid RFC 3339 date-time',
    changesOnSchedule: false,
  })
})

const weights = [{ variation: 'on', weight: 10_000 }]
const clockwise = { attribute: 'currentTime', op: 'unleash:DATE_AFTER', values: ['2026-06-01T00:00:00Z'] }
const ruled = (condition: object) => ({ rules: [{ if: condition, serve: { variation: 'on' } }] })

test.each<[what: string, flag: object, changesOnSchedule: boolean, changesAnytime: boolean]>([
  ['compares an attribute', ruled({ attribute: 'a', op: 'before', values: ['2026-06-01'] }), false, false],
  ['compares with the clock', ruled(clockwise), true, true],
  ['asks a segment that compares with the clock', ruled({ segment: 'new' }), true, true],
  ['asks a segment that does not', ruled({ segment: 'still' }), false, false],
  ['asks a flag that compares with the clock', ruled({ flag: 'changesAnytime', variations: ['on'] }), true, true],
  ['needs a flag with a schedule', { prerequisites: [{ flag: 'changesOnSchedule', variations: ['on'] }] }, true, false],
  ['asks a flag that stands still', ruled({ flag: 'still', variations: ['on'] }), false, false],
  ['draws lots', { fallthrough: { rollout: { weights, algorithm: 'unleash', bucketBy: 'random' } } }, true, true],
  ['splits subjects', { fallthrough: { rollout: { weights } } }, false, false],
  ['splits subjects as flagd does', { fallthrough: { rollout: { weights, algorithm: 'flagd' } } }, false, false],
  [
    'splits subjects as GO Feature Flag does',
    { fallthrough: { rollout: { weights, algorithm: 'goff' } } },
    false,
    false,
  ],
  ['has a schedule', { fallthrough: { rollout: { weights, schedule: [{ at: '2026-06-01', weights }] } } }, true, false],
  [
    'draws lots in a rule',
    ruled({ bucket: { salt: '', below: 5, algorithm: 'unleash', bucketBy: 'random' } }),
    true,
    true,
  ],
  ['reads the time in an expression', ruled({ jsonLogic: { '>': [{ var: '$flagd.timestamp' }, 5] } }), true, true],
  ['reads all there is in an expression', ruled({ jsonLogic: { var: '' } }), true, true],
  ['reads nothing in particular in an expression', ruled({ jsonLogic: { var: [] } }), true, true],
  ['reads all of flagd in an expression', ruled({ jsonLogic: { var: ['$flagd'] } }), true, true],
  ['reads a calculated name in an expression', ruled({ jsonLogic: { var: { cat: ['a', 'b'] } } }), true, true],
  ['reads the name of the flag in an expression', ruled({ jsonLogic: { var: '$flagd.flagKey' } }), false, false],
  ['reads an item in an expression', ruled({ jsonLogic: { var: 0 } }), false, false],
  ['reads an attribute in an expression', ruled({ jsonLogic: { var: ['plan', 'free'] } }), false, false],
])(
  'a flag that %s may change its result with the clock: %j; at any moment: %j',
  (_what, flag, changesOnSchedule, changesAnytime) => {
    const others = [
      { key: 'changesAnytime', ...ruled(clockwise) },
      { key: 'changesOnSchedule', switchSchedule },
      { key: 'still', enabled: true },
    ]
    const segments = [{ key: 'new', if: clockwise }, { key: 'still' }]
    expect(find([{ key: 'f', enabled: true, ...flag }, ...others], 'f', segments)).toMatchObject({
      changesOnSchedule,
      changesAnytime,
    })
  },
)

test('relative times follow the clock of the evaluation', () => {
  const rule = (op: string, values: unknown[]) => ({
    rules: [{ if: { attribute: 'signedUp', op, values }, serve: { variation: 'on' } }],
    fallthrough: { variation: 'off' },
  })
  const isOn = (op: string, values: unknown[], signedUp: unknown, nowMs = firstMs) =>
    find([{ key: 'f', enabled: true, ...rule(op, values) }]).evaluate({ signedUp }, nowMs).value
  expect(isOn('after', ['-30d'], '2026-05-31')).toBe(true)
  expect(isOn('after', ['-30d'], '2026-05-02T00:00:00Z')).toBe(false)
  expect(isOn('after', ['-30d'], '2026-05-02T00:00:00Z', firstMs - 1)).toBe(true)
  expect(isOn('before', ['-2w'], '2026-05-17')).toBe(true)
  expect(isOn('before', ['+90m'], firstMs + 5_399_999)).toBe(true)
  expect(isOn('after', ['2027-01-01', '-1h'], ['x', '2026-05-31T23:30:00Z'])).toBe(true)
  for (const other of [undefined, '', 'yesterday', {}]) expect(isOn('after', ['-30d'], other)).toBe(false)
  expect(find([{ key: 'f', enabled: true, ...rule('after', ['-30d']) }]).changesAnytime).toBe(true)
  expect(find([{ key: 'f', enabled: true, ...rule('after', ['2026-01-01']) }]).changesAnytime).toBe(false)
  expect(() => parseFlag('default', { key: 'f', ...rule('after', ['-30 days']) })).toThrow('relative time')
})
