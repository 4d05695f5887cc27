import { expect, test } from 'vitest'
import { describeSettings } from '../../../src/authoring/description/settings-text.ts'
import { cancelChange, scheduleChange } from '../../../src/authoring/edits/schedule-change.ts'
import type { FlagDefinition } from '../../../src/evaluation/model/model.ts'

const [monday, tuesday] = ['2099-01-05T09:00:00Z', '2099-01-06T09:00:00Z']
const flag: FlagDefinition = {
  key: 'pay',
  namespace: 'default',
  type: 'boolean',
  variations: { on: true, off: false },
  enabled: false,
  offVariation: 'off',
  fallthrough: { variation: 'on' },
}
const schedule = (before: FlagDefinition, at: string, percent: number) =>
  scheduleChange(before, 'production', {
    at,
    weights: [
      { variation: 'on', weight: percent * 100 },
      { variation: 'off', weight: 10_000 - percent * 100 },
    ],
  })
const describeWeek = (planned: FlagDefinition, environment = 'production') =>
  [0, Date.parse(monday), Date.parse(tuesday)].map((atMs) => describeSettings(planned, environment, atMs))

test('an earlier step leaves a later launch and other environments as they were', () => {
  const planned = schedule(schedule(flag, tuesday, 100), monday, 10)
  expect(describeWeek(planned)).toEqual(['Off', 'On for 10%', 'On for everyone'])
  expect(describeWeek(planned, 'staging')).toEqual(['Off', 'Off', 'Off'])
})

test('a change replaces the one at the same time', () => {
  expect(describeWeek(schedule(schedule(flag, tuesday, 10), tuesday, 50))).toEqual(['Off', 'Off', 'On for 50%'])
})

test('a canceled launch leaves the flag off', () => {
  expect(describeWeek(cancelChange(schedule(flag, monday, 10), 'production', Date.parse(monday)))).toEqual([
    'Off',
    'Off',
    'Off',
  ])
})
