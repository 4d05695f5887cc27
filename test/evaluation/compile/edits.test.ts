import { expect, test } from 'vitest'
import { environmentsMax } from '../../../src/base/limits.ts'
import { findNewIssues } from '../../../src/evaluation/compile/check/edited-flag.ts'
import { parseFlag } from '../../../src/evaluation/compile/check/parse.ts'

const flag = {
  key: 'banner',
  type: 'string',
  variations: { blue: 'b', green: 'g' },
  rules: [{ id: 'beta', if: { attribute: 'plan', op: 'eq', values: ['beta'] }, serve: { variation: 'green' } }],
  fallthrough: { variation: 'blue' },
}

/** Returns the flag after an edit without errors. */
function edited() {
  const held = parseFlag('default', flag)
  return parseFlag('default', { ...held, enabled: true }, held)
}

test('rules that an edit takes over are held against the variations that it brings', () => {
  const held = edited()
  expect(() => parseFlag('default', { ...held, variations: { blue: 'b' } }, held)).toThrow(
    'rules[0].serve.variation refers to the variation "green", which does not exist',
  )
})

test('an edit validates what it adds next to unchanged rules', () => {
  const held = edited()
  const environments = { production: { rules: [{ ...held.rules?.[0], serve: { variation: 'red' } }] } }
  expect(() => parseFlag('default', { ...held, environments }, held)).toThrow('refers to the variation "red"')
  expect(() => parseFlag('default', { ...held, fallthrough: { variation: 'red' } }, held)).toThrow('fallthrough')
  expect(parseFlag('default', { ...held, enabled: false }, held)).toEqual({ ...held, enabled: false })
})

test('a flag that exceeds the limit of environments can be edited and reduced, and not enlarged', () => {
  const named = (count: number) => Object.fromEntries(Array.from({ length: count }, (_, i) => [`e${i}`, {}]))
  const held = { ...parseFlag('default', flag), environments: named(environmentsMax + 50) }
  expect(parseFlag('default', { ...held, enabled: true }, held).enabled).toBe(true)
  const fewer = { ...held, environments: named(environmentsMax + 49) }
  expect(Object.keys(parseFlag('default', fewer, held).environments ?? {})).toHaveLength(environmentsMax + 49)
  expect(() => parseFlag('default', { ...held, environments: named(environmentsMax + 51) }, held)).toThrow('at most')
})

test('an edit may bring a value closer to its limit, and not further away', () => {
  const steps = (excess: number) => ({ path: '', message: `takes ${excess + 100} steps, at most 100`, excess })
  expect(findNewIssues([steps(20)], () => [steps(30)])).toEqual([])
  expect(findNewIssues([steps(30)], () => [steps(30)])).toEqual([])
  expect(findNewIssues([steps(31)], () => [steps(30)])).toEqual([steps(31)])
  expect(findNewIssues([steps(1)], () => [])).toEqual([steps(1)])
})
