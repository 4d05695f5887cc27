import { expect, test } from 'vitest'
import { parseFlag } from '../../../src/evaluation/compile/check/parse.ts'
import { createBucketer } from '../../../src/evaluation/compile/conditions/bucketing.ts'
import type { Condition, FlagDefinition } from '../../../src/evaluation/model/model.ts'
import { createRuleset } from '../../../src/evaluation/ruleset/ruleset.ts'
import { created, createdSegment, rulesetOf, stamp } from '../testbed.ts'

// Flags that no request can create, but a merge or a newer server can. They fail only for the contexts that reach the
// invalid part.

const draft = (more: Partial<FlagDefinition>) =>
  createRuleset().draft({ ...parseFlag('default', { key: 'f', enabled: true }), ...more }, 'default')
const failed = (errorDetails: string) => ({
  value: undefined,
  variation: undefined,
  reason: 'ERROR',
  errorCode: 'PARSE_ERROR',
  errorDetails,
})
const blue = 'refers to the variation "blue", which does not exist'

test('a share of a rollout that serves nothing costs the subjects in it, and those that are missing where it is the last', () => {
  const weights = [
    { variation: 'on', weight: 5_000 },
    { variation: 'blue', weight: 5_000 },
  ]
  const flag = draft({ fallthrough: { rollout: { weights } } })
  const error = failed(`fallthrough.rollout.weights[1].variation ${blue}`)
  expect(flag.fault).toBe(error.errorDetails)
  expect(flag.evaluate({}, 0)).toEqual(error)
  for (const targetingKey of ['a', 'b', 'c', 'd', 'e', 'f'])
    expect(flag.evaluate({ targetingKey }, 0)).toEqual(
      createBucketer('f')(targetingKey) < 5_000 ? { value: true, variation: 'on', reason: 'SPLIT' } : error,
    )
})

test('a missing off variation affects only the contexts that get it', () => {
  const off = draft({ enabled: false, offVariation: 'blue' })
  expect(off.evaluate({}, 0)).toEqual(failed(`offVariation ${blue}`))
  expect(draft({ offVariation: 'blue' }).evaluate({}, 0)).toMatchObject({ value: true })
})

test('an unknown kind of condition affects only the contexts that reach it', () => {
  const rules = [{ if: { tomorrow: true } as unknown as Condition, serve: { variation: 'on' } }]
  const kinds = 'attribute, all, any, not, some, every, segment, flag, bucket, during, jsonLogic'
  expect(draft({ rules }).evaluate({}, 0)).toEqual(failed(`rules[0].if must have one of the properties ${kinds}`))
})

test('an invalid condition of two flags is reported at its path in each', () => {
  const tomorrow = { attribute: 'a', op: 'ofTomorrow' } as unknown as Condition
  const serve = { variation: 'on' }
  const flags = [[tomorrow], [{ any: [] }, tomorrow]].map((conditions) =>
    draft({ rules: conditions.map((condition) => ({ if: condition, serve })) }),
  )
  expect(flags.map((flag) => flag.evaluate({}, 0).errorDetails)).toEqual(
    [0, 1].map((index) => `rules[${index}].if.op "ofTomorrow" is not an operator`),
  )
})

test('several errors of a flag are reported together', () => {
  const rules = [{ if: { segment: 's' }, serve: { variation: 'blue' } }]
  const flag = draft({ rules, overrides: { group: { g: 'blue' } } })
  const segment = 'rules[0].if.segment refers to the segment "s", which does not exist'
  expect(flag.fault).toBe(`overrides.group["g"] ${blue}; ${segment}; rules[0].serve.variation ${blue}`)
})

const asks = (key: string, segment: string) => ({
  key,
  enabled: true,
  rules: [{ if: { segment }, serve: { variation: 'on' } }],
})

test('a segment that cannot be asked says why', () => {
  const circle = [
    { key: 's', if: { segment: 't' } },
    { key: 't', if: { segment: 's' } },
  ]
  const ruleset = rulesetOf(
    [asks('a', 's'), asks('b', 'broken'), asks('c', 'u')],
    [...circle, { key: 'u', if: { segment: 'v' } }],
  )
  const value = new TextEncoder().encode(JSON.stringify({ schema: 1, birth: '', ended: '', data: { included: 7 } }))
  ruleset.apply([{ key: 'segment|default|broken', stamp: stamp(1), value }])
  const issue = (key: string) => ruleset.find('default', 'default', key)?.fault
  expect(issue('a')).toBe('rules[0].if.segment refers to the segment "s", whose references are circular or too deep')
  expect(issue('b')).toBe(
    'rules[0].if.segment refers to the segment "broken", whose register has the wrong shape: included expected array, received number',
  )
  // An error within a segment belongs to the segment, and affects only the contexts that reach it.
  expect(issue('c')).toBe('')
  expect(ruleset.find('default', 'default', 'c')?.evaluate({}, 0)).toEqual(
    failed('segment:u.if.segment refers to the segment "v", which does not exist'),
  )
  expect(ruleset.size()).toEqual({ flags: 3, segments: 3, faults: 2 + 4 })
})

test('a flag that depends on itself through others reports the cycle', () => {
  const needs = (key: string, flag: string) => ({ key, enabled: true, prerequisites: [{ flag, variations: ['on'] }] })
  const ruleset = rulesetOf([needs('a', 'b'), needs('b', 'a')])
  expect(ruleset.find('default', 'default', 'a')?.fault).toBe(
    'prerequisites[0].flag refers to the flag "b", whose references are circular or too deep',
  )
})

test('a segment that compiled is asked again once what it names has changed', () => {
  const ruleset = rulesetOf(
    [asks('a', 's')],
    [{ key: 's', if: { segment: 't' } }, { key: 't', if: { segment: 'u' } }, { key: 'u' }],
  )
  const value = (targetingKey: string) => ruleset.find('default', 'default', 'a')?.evaluate({ targetingKey }, 0).reason
  expect(value('x')).toBe('DEFAULT')
  ruleset.apply(createdSegment({ key: 'u', namespace: 'default', included: ['x'] }, stamp(2)))
  expect(value('x')).toBe('TARGETING_MATCH')
  ruleset.apply(created(parseFlag('default', { key: 'a', enabled: true }), stamp(3)))
  expect(value('x')).toBe('STATIC')
})

test('a compiled flag exposes its properties', () => {
  const metadata = { team: 'web' }
  const flag = { key: 'a', type: 'string', variations: { x: 'y' }, metadata, environments: { qa: {} } }
  expect(rulesetOf([flag]).find('default', 'qa', 'a')).toMatchObject({
    key: 'a',
    namespace: 'default',
    environment: 'qa',
    version: stamp(1),
    type: 'string',
    metadata,
    steps: 1,
    constant: true,
    changesOnSchedule: false,
    changesAnytime: false,
    recordsExposure: false,
    fault: '',
  })
})
