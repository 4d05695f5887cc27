import { expect, test } from 'vitest'
import { withSettings } from '../../../src/authoring/edits/copy-settings.ts'
import { getEffectiveSettings } from '../../../src/evaluation/model/effective-settings.ts'
import type { Flag } from '../../../src/evaluation/model/model.ts'

const switchSchedule = [{ at: '2030-01-01T00:00:00Z', enabled: true }]
const rules = [{ if: { attribute: 'country', op: 'eq', values: ['DE'] }, serve: { variation: 'on' } }]
const flag = {
  key: 'a',
  type: 'boolean',
  variations: { on: true, off: false },
  offVariation: 'off',
  enabled: true,
  switchSchedule: [{ at: '2031-01-01T00:00:00Z', enabled: false }],
  rules,
  environments: { staging: { enabled: false, switchSchedule }, qa: { enabled: true, rules: [] } },
} as unknown as Flag

const inForce = (document: Flag, environment: string) => {
  const { enabled, switchSchedule, targeting } = getEffectiveSettings(document, environment)
  return { enabled, switchSchedule, rules: targeting.rules }
}

test('a copy has the switch, its schedule and the rules of the source, also those that it inherits', () => {
  for (const [from, to] of [
    ['staging', 'qa'],
    ['staging', 'production'],
    ['qa', 'staging'],
    ['default', 'qa'],
    ['qa', 'default'],
  ] as const)
    expect([from, to, inForce(withSettings(flag, from, to), to)]).toEqual([from, to, inForce(flag, from)])
})
