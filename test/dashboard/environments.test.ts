import { expect, test } from 'vitest'
import { findAffectedEnvironments } from '../../src/authoring/edits/affected.ts'
import { isProduction } from '../../src/base/production.ts'
import {
  findUnusedEnvironments,
  pickInitialEnvironment,
  withScope,
} from '../../src/dashboard/state/environment-names.ts'
import type { FlagDefinition } from '../../src/evaluation/model/model.ts'

test('a new tab starts in the last used environment, but in production only if there is no other', () => {
  expect(pickInitialEnvironment(['default', 'staging', 'production'], '')).toBe('default')
  expect(pickInitialEnvironment(['default', 'staging', 'production'], 'default')).toBe('default')
  expect(pickInitialEnvironment(['default', 'staging', 'production'], 'production')).toBe('default')
  expect(pickInitialEnvironment(['default', 'live'], 'deleted')).toBe('default')
  expect(pickInitialEnvironment(['production'], '')).toBe('production')
})

test('production is recognized by its name, wherever the word stands', () => {
  const names = ['production', 'prod-eu', 'eu-prod', 'eu_production', 'LIVE', 'prd1']
  expect(names.filter(isProduction)).toEqual(names)
  expect(['pre-prod', 'preprod', 'non-production', 'staging', 'delivery', 'default'].filter(isProduction)).toEqual([])
})

test('a change affects the environments that inherit it, and no others', () => {
  const flag: FlagDefinition = {
    key: 'a',
    namespace: 'default',
    type: 'boolean',
    variations: { on: true, off: false },
    offVariation: 'off',
    enabled: false,
    environments: { staging: { enabled: false } },
  }
  const known = ['default', 'staging', 'production']
  expect(findAffectedEnvironments(flag, { ...flag, enabled: true }, known)).toEqual(['default', 'production'])
  const staging = { ...flag, environments: { staging: { enabled: true } } }
  expect(findAffectedEnvironments(flag, staging, known)).toEqual(['staging'])
  expect(findAffectedEnvironments(flag, { ...flag, variations: { on: true, off: null } }, known)).toEqual(known)
  expect(findAffectedEnvironments(flag, { ...flag, variations: { ...flag.variations, spare: true } }, known)).toEqual(
    [],
  )
  expect(findAffectedEnvironments(flag, { ...flag, owner: 'payments' }, known)).toEqual([])
})

test('the URL names the environment, and the namespace unless it is the default', () => {
  expect(withScope('/ui/flags', 'default', 'staging')).toBe('/ui/flags?env=staging')
  expect(withScope('/ui/flags?env=staging&a=1', 'web', 'qa')).toBe('/ui/flags?env=qa&a=1&namespace=web')
  expect(withScope('/ui/flags?namespace=web', 'default', undefined)).toBe('/ui/flags')
})

test.each([
  ['staging', { default: 0, staging: 40, production: 90_000 }],
  ['production', { default: 3, staging: 0, production: 90_000 }],
  ['default', { default: 5_000, staging: 0, production: 90_000 }],
  ['staging', { default: 0, staging: 0, production: 0 }],
])('a new tab starts in %s with the evaluations %o', (start, counts) => {
  const all = Object.entries(counts).map(([name, evaluations]) => ({
    name,
    evaluations,
    startsOff: name !== 'default',
  }))
  expect(pickInitialEnvironment(Object.keys(counts), '', findUnusedEnvironments(all))).toBe(start)
})
