import { expect, test, vi } from 'vitest'
import {
  createReferenceFinder,
  findFlagDependents,
  findSegmentDependents,
  indexDependents,
} from '../../../src/evaluation/model/dependents.ts'
import { rulesetOf } from '../testbed.ts'

const asks = (condition: object) => ({ rules: [{ if: { any: [condition] }, serve: { variation: 'on' } }] })
const needs = (flag: string) => ({ prerequisites: [{ flag, variations: ['on'] }] })

const ruleset = () =>
  rulesetOf(
    [
      { key: 'base', ...asks({ segment: 'beta' }) },
      { key: 'circle', ...needs('circle') },
      { key: 'new.cart', environments: { qa: {}, prod: { ...needs('base'), ...asks({ segment: 'staff' }) } } },
      { key: 'top', ...needs('base'), ...asks({ flag: 'new.cart', variations: ['on'] }) },
    ],
    [{ key: 'beta' }, { key: 'staff', if: { not: { segment: 'beta' } } }],
  )

test('every reference to a flag is listed with its path, in any environment', () => {
  expect(findFlagDependents(ruleset(), 'default', 'base')).toEqual([
    { path: 'flags["new.cart"].environments.prod.prerequisites[0].flag', message: 'refers to the flag "base"' },
    { path: 'flags.top.prerequisites[0].flag', message: 'refers to the flag "base"' },
  ])
  expect(findFlagDependents(ruleset(), 'default', 'new.cart')).toEqual([
    { path: 'flags.top.rules[0].if.any[0].flag', message: 'refers to the flag "new.cart"' },
  ])
  expect(findFlagDependents(ruleset(), 'default', 'top')).toEqual([])
  expect(findFlagDependents(ruleset(), 'default', 'circle')).toEqual([])
  expect(findFlagDependents(ruleset(), 'other', 'base')).toEqual([])
})

test('every reference to a segment is listed in the same way, flags first', () => {
  expect(findSegmentDependents(ruleset(), 'default', 'beta')).toEqual([
    { path: 'flags.base.rules[0].if.any[0].segment', message: 'refers to the segment "beta"' },
    { path: 'segments.staff.if.not.segment', message: 'refers to the segment "beta"' },
  ])
  expect(findSegmentDependents(ruleset(), 'default', 'staff')).toEqual([
    {
      path: 'flags["new.cart"].environments.prod.rules[0].if.any[0].segment',
      message: 'refers to the segment "staff"',
    },
  ])
})

test('each referenced flag is listed with the others that reference it', () => {
  expect(Object.fromEntries(indexDependents(ruleset(), 'default'))).toEqual({
    base: { flags: ['new.cart', 'top'], segments: [] },
    circle: { flags: [], segments: [] },
    'new.cart': { flags: ['top'], segments: [] },
  })
})

test('thousands of deletions read the other definitions once', () => {
  const all = ruleset()
  const flags = vi.spyOn(all, 'flags')
  const isReferenced = createReferenceFinder(all)
  const flagsFound = ['base', 'new.cart', 'top'].filter((key) => isReferenced('flag', 'default', key))
  const segmentsFound = ['beta', 'staff', 'none'].filter((key) => isReferenced('segment', 'default', key))
  expect([flagsFound, segmentsFound]).toEqual([
    ['base', 'new.cart'],
    ['beta', 'staff'],
  ])
  expect(flags).toHaveBeenCalledTimes(1)
})
