import { expect, test } from 'vitest'
import { referenceDepthMax } from '../../../src/base/limits.ts'
import {
  checkFlagReferences,
  checkReferences,
  checkSegmentReferences,
} from '../../../src/evaluation/compile/check/check-references.ts'
import { parseFlag, parseSegment } from '../../../src/evaluation/compile/check/parse.ts'
import type { CompiledFlag } from '../../../src/evaluation/ruleset/ruleset.ts'
import { created, createdSegment, rulesetOf, stamp } from '../testbed.ts'

const needs = (key: string, ...flags: string[]) => ({
  key,
  enabled: true,
  prerequisites: flags.map((flag) => ({ flag, variations: ['on'] })),
})
const asks = (key: string, flag: string) => ({
  key,
  enabled: true,
  rules: [{ if: { flag, variations: ['on'] }, serve: { variation: 'on' } }],
  fallthrough: { variation: 'off' },
})
const inSegment = (key: string, segment: string) => ({
  key,
  enabled: true,
  rules: [{ if: { segment }, serve: { variation: 'on' } }],
  fallthrough: { variation: 'off' },
})

test('errors of references have the path of the reference', () => {
  const ruleset = rulesetOf([{ key: 'here' }], [{ key: 'seen' }])
  const { rules } = inSegment('', 'lost')
  const flag = parseFlag('default', { ...needs('a', 'here', 'gone'), environments: { qa: { rules } } })
  expect(checkFlagReferences(ruleset, flag)).toEqual([
    { path: 'prerequisites[1].flag', message: 'refers to the flag "gone", which does not exist' },
    { path: 'environments.qa.rules[0].if.segment', message: 'refers to the segment "lost", which does not exist' },
  ])
  const segment = parseSegment('default', {
    key: 's',
    if: { any: [{ segment: 'seen' }, { not: { segment: 'lost' } }] },
  })
  expect(checkSegmentReferences(ruleset, segment)).toEqual([
    { path: 'if.any[1].not.segment', message: 'refers to the segment "lost", which does not exist' },
  ])
  const bringing = [flag, parseFlag('default', { key: 'gone' })]
  expect(checkReferences(ruleset, bringing, [parseSegment('default', { key: 'lost' })])).toEqual([])
  expect(
    checkReferences(
      ruleset,
      [bringing[1], flag].flatMap((one) => one ?? []),
      [],
    ).map(({ path }) => path),
  ).toEqual(['flags[1].environments.qa.rules[0].if.segment'])
})

test('a comparison of an attribute names neither flag nor segment', () => {
  const rules = [{ if: { attribute: 'a', op: 'exists' }, serve: { variation: 'on' } }]
  expect(checkFlagReferences(rulesetOf([]), parseFlag('default', { key: 'a', rules }))).toEqual([])
})

test('a missing variation in a prerequisite is rejected', () => {
  const ruleset = rulesetOf([{ key: 'here' }])
  const flag = parseFlag('default', { key: 'a', prerequisites: [{ flag: 'here', variations: ['on', 'blue'] }] })
  expect(checkFlagReferences(ruleset, flag)).toEqual([
    { path: 'prerequisites[0].variations[1]', message: '"blue" is not a variation of the flag "here"' },
  ])
  const elsewhere = { key: 'a', environments: { qa: { prerequisites: [{ flag: 'here', variations: ['red'] }] } } }
  expect(checkFlagReferences(ruleset, parseFlag('default', elsewhere)).map(({ path }) => path)).toEqual([
    'environments.qa.prerequisites[0].variations[0]',
  ])
})

const circle = 'which refers back to this one'
const paths = (issues: readonly { path: string; message: string }[]) =>
  issues.map(({ path, message }) => `${path} ${message}`)

test('a cycle of flags or segments is rejected when it is written, also one in a single environment', () => {
  const ruleset = rulesetOf(
    [needs('b', 'c'), asks('c', 'a'), { key: 'a', enabled: true }],
    [{ key: 't', if: { not: { segment: 's' } } }, { key: 's' }],
  )
  const issues = (flag: object) => paths(checkFlagReferences(ruleset, parseFlag('default', flag)))
  expect(issues(needs('a', 'b'))).toEqual([`prerequisites[0].flag refers to the flag "b", ${circle}`])
  expect(issues(needs('a', 'a'))).toEqual([`prerequisites[0].flag refers to the flag "a", ${circle}`])
  expect(issues({ key: 'a', environments: { qa: { prerequisites: needs('a', 'b').prerequisites } } })).toEqual([
    `environments.qa.prerequisites[0].flag refers to the flag "b", ${circle}`,
  ])
  expect(issues(needs('d', 'b'))).toEqual([])
  const segment = parseSegment('default', { key: 's', if: { segment: 't' } })
  expect(paths(checkSegmentReferences(ruleset, segment))).toEqual([`if.segment refers to the segment "t", ${circle}`])
  const elsewhere = rulesetOf([
    { key: 'x', enabled: true, environments: { qa: { prerequisites: needs('', 'y').prerequisites } } },
  ])
  expect(paths(checkFlagReferences(elsewhere, parseFlag('default', needs('y', 'x'))))).toEqual([
    `prerequisites[0].flag refers to the flag "x", ${circle}`,
  ])
})

test('a chain of references that is too long is rejected', () => {
  const chain = (length: number) =>
    Array.from({ length }, (_, i) => (i === 0 ? { key: 'f0', enabled: true } : needs(`f${i}`, `f${i - 1}`)))
  const check = (length: number) =>
    paths(checkFlagReferences(rulesetOf(chain(length)), parseFlag('default', needs('last', `f${length - 1}`))))
  expect(check(referenceDepthMax)).toEqual([])
  expect(check(referenceDepthMax + 1)).toEqual([
    'prerequisites[0].flag refers to the flag "f16", whose references are deeper than 16 levels',
  ])
})

test('a flag with too many references is rejected', () => {
  const all = needs('', ...Array.from({ length: 300 }, (_, i) => `f${i}`)).prerequisites
  const named = Array.from({ length: 40 }, (_, i) => [`e${i}`, { prerequisites: all.slice(i) }])
  const flag = { ...parseFlag('default', { key: 'top' }), environments: Object.fromEntries(named) }
  const existing = { flag: (_: string, key: string) => ({ ...flag, key }), segment: () => undefined }
  expect(paths(checkFlagReferences(existing, flag))).toEqual([
    ' has so many references that checking them takes more than 200000 steps: use fewer',
  ])
})

/**
 * Returns the registers of flags and segments without checking their references, as after a merge of two valid writes.
 */
function unchecked(flags: object[], segments: object[] = []) {
  const registers = [
    ...flags.flatMap((flag) => created(parseFlag('default', flag))),
    ...segments.flatMap((segment) => createdSegment(parseSegment('default', segment))),
  ]
  return registers
}

const evaluate = (flag: CompiledFlag | undefined) => flag?.evaluate({}, 0)

test('circular references after a merge serve the off variation with PARSE_ERROR, in any order of evaluation', () => {
  const flags = [needs('a', 'b'), needs('b', 'a'), needs('c', 'a'), { key: 'd', enabled: true }]
  for (const order of [
    ['a', 'b', 'c'],
    ['c', 'b', 'a'],
    ['b', 'c', 'a'],
  ]) {
    const ruleset = rulesetOf([])
    ruleset.apply(unchecked(flags))
    for (const key of order) {
      expect(evaluate(ruleset.find('default', 'default', key))).toMatchObject({
        value: false,
        variation: 'off',
        reason: 'ERROR',
        errorCode: 'PARSE_ERROR',
      })
    }
    expect(evaluate(ruleset.find('default', 'default', 'd'))?.value).toBe(true)
    expect(ruleset.size().faults).toBe(3)
    ruleset.apply(created(parseFlag('default', { key: 'b', enabled: true }), stamp(2)))
    for (const key of order) expect(evaluate(ruleset.find('default', 'default', key))?.value).toBe(true)
    expect(ruleset.size().faults).toBe(0)
  }
})

test('a circle through rules is an error for the contexts that reach it', () => {
  const ruleset = rulesetOf([])
  const rules = [{ if: { attribute: 'vip', op: 'exists' }, serve: { variation: 'on' } }, ...asks('', 'b').rules]
  ruleset.apply(unchecked([{ ...asks('a', 'b'), rules }, asks('b', 'a')]))
  const flag = ruleset.find('default', 'default', 'a')
  expect(flag?.evaluate({ vip: 1 }, 0).value).toBe(true)
  expect(flag?.evaluate({}, 0)).toMatchObject({ value: undefined, errorCode: 'PARSE_ERROR' })
})

test('a segment that is not there, or goes in a circle, is an error for the contexts that reach it', () => {
  const ruleset = rulesetOf([])
  const circle = [
    { key: 's', included: ['u1'], if: { segment: 't' } },
    { key: 't', if: { segment: 's' } },
  ]
  ruleset.apply(unchecked([inSegment('a', 'lost'), inSegment('b', 's'), { key: 'd', enabled: true }], circle))
  const outcome = (key: string, context: object = {}) =>
    ruleset.find('default', 'default', key)?.evaluate({ ...context }, 0)
  expect(outcome('a')).toMatchObject({ errorCode: 'PARSE_ERROR' })
  expect(outcome('b')).toMatchObject({ errorCode: 'PARSE_ERROR' })
  expect(outcome('d')?.value).toBe(true)
  ruleset.apply([
    ...createdSegment(parseSegment('default', { key: 'lost' }), stamp(2)),
    ...createdSegment(parseSegment('default', { key: 't' }), stamp(2)),
  ])
  expect(outcome('a')?.value).toBe(false)
  expect(outcome('b', { targetingKey: 'u1' })?.value).toBe(true)
  expect(outcome('b', { targetingKey: 'u2' })?.value).toBe(false)
  expect(ruleset.size().faults).toBe(0)
})

test('a change of a segment or flag replaces the compiled flags that use it, directly or not, and no other', () => {
  const ruleset = rulesetOf(
    [inSegment('direct', 's'), inSegment('through', 't'), inSegment('other', 'u'), needs('user', 'direct')],
    [{ key: 's', included: ['u1'] }, { key: 't', if: { segment: 's' } }, { key: 'u' }],
  )
  const find = (key: string) => ruleset.find('default', 'default', key)
  const before = { direct: find('direct'), through: find('through'), other: find('other'), user: find('user') }
  expect(ruleset.all('default', 'default')).toBe(ruleset.all('default', 'default'))
  const list = ruleset.all('default', 'default')
  ruleset.apply(createdSegment(parseSegment('default', { key: 's', included: ['u2'] }), stamp(2)))
  expect(find('other')).toBe(before.other)
  expect(find('direct')).not.toBe(before.direct)
  expect(ruleset.all('default', 'default')).not.toBe(list)
  for (const key of ['direct', 'through', 'user']) {
    expect([
      find(key)?.evaluate({ targetingKey: 'u1' }, 0).value,
      find(key)?.evaluate({ targetingKey: 'u2' }, 0).value,
    ]).toEqual([false, true])
  }
  expect(before.direct?.evaluate({ targetingKey: 'u1' }, 0).value).toBe(true)
  ruleset.apply(created(parseFlag('default', { key: 'direct' }), stamp(3)))
  expect(find('user')?.evaluate({ targetingKey: 'u2' }, 0)).toMatchObject({ variation: 'off', reason: 'DISABLED' })
})

test('a new flag takes effect in flags that already referred to it', () => {
  const ruleset = rulesetOf([])
  ruleset.apply(unchecked([needs('a', 'late')]))
  expect(evaluate(ruleset.find('default', 'default', 'a'))?.errorCode).toBe('PARSE_ERROR')
  ruleset.apply(created(parseFlag('default', { key: 'late', enabled: true }), stamp(2)))
  expect(evaluate(ruleset.find('default', 'default', 'a'))?.value).toBe(true)
})

test('a draft is evaluated with the stored flags and stores nothing', () => {
  const ruleset = rulesetOf([
    { key: 'a', enabled: true },
    { key: 'b', enabled: true },
  ])
  const draft = ruleset.draft(
    parseFlag('default', { ...needs('a', 'b'), fallthrough: { variation: 'off' } }),
    'default',
  )
  expect(draft.evaluate({}, 0).value).toBe(false)
  expect(evaluate(ruleset.find('default', 'default', 'a'))?.value).toBe(true)
})
