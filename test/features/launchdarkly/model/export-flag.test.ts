import { expect, test } from 'vitest'
import type { Flag, Segment } from '../../../../src/evaluation/model/model.ts'
import { exportFlag } from '../../../../src/features/launchdarkly/model/export-flag.ts'

function exported(settings: object, ...segments: object[]): ReturnType<typeof exportFlag> {
  const segment = (key: string) => (segments as Segment[]).find((one) => one.key === key)
  const flag = { key: 'f', variations: { on: true, off: false }, enabled: true, offVariation: 'off', ...settings }
  return exportFlag(flag as unknown as Flag, 'default', { nowMs: 0, flag: () => undefined, segment })
}

const onIf = (condition: object) => ({
  rules: [{ if: condition, serve: { variation: 'on' } }],
  fallthrough: { variation: 'off' },
})
const country = { attribute: 'country', op: 'in', values: ['DE'] }

test.each([
  ['it tests "kind", which LaunchDarkly reserves', onIf({ attribute: 'kind', op: 'in', values: ['user'] })],
  ['it tests "key", which LaunchDarkly reserves', onIf({ attribute: 'key', op: 'in', values: ['ada'] })],
  ['there is no segment "gone"', onIf({ segment: 'gone' })],
  ['it serves no variation to other contexts', { ...onIf(country), fallthrough: undefined }],
])('SDKs of LaunchDarkly do not receive a flag if %s', (reason, settings) => {
  expect(exported(settings)).toBe(reason)
})

test('a flag that serves no variation lets SDKs use the default of the program', () => {
  expect(exported({})).toMatchObject({ flag: { on: false, offVariation: null } })
})

test('a segment keeps a percentage within nested conditions', () => {
  const half = { bucket: { algorithm: 'launchdarkly', salt: 'beta.salt', below: 5_000 } }
  const pro = { attribute: 'plan', op: 'in', values: ['pro'] }
  const made = exported(onIf({ segment: 'beta' }), { key: 'beta', if: { all: [country, { all: [pro, half] }] } })
  const rules = typeof made === 'string' ? made : made.segments.get('beta')?.rules
  expect(rules).toMatchObject([{ weight: 50_000, clauses: expect.any(Array) }])
})
