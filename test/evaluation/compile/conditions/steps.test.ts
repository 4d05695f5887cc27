import fc from 'fast-check'
import { expect, test } from 'vitest'
import { evaluationStepsMax, referenceDepthMax } from '../../../../src/base/limits.ts'
import {
  checkFlagReferences,
  checkReferences,
  checkSegmentReferences,
} from '../../../../src/evaluation/compile/check/check-references.ts'
import { parseFlag, parseSegment } from '../../../../src/evaluation/compile/check/parse.ts'
import {
  countConditionSteps,
  countStepsWithReferences,
  storedStepsMax,
} from '../../../../src/evaluation/compile/conditions/steps.ts'
import { explainEvaluation } from '../../../../src/evaluation/compile/explain/explanation.ts'
import type { Condition } from '../../../../src/evaluation/model/model.ts'
import { findAncestors, findReachable, ReferenceChains } from '../../../../src/evaluation/model/references.ts'
import { heavy } from '../../../support/heavy.ts'
import { createdSegment, rulesetOf, stamp } from '../../testbed.ts'

const patterns = (count: number) => Array.from({ length: count }, (_, i) => `^part-${i}$`)
const asking = (key: string, segment: string) => ({
  key,
  enabled: true,
  rules: [{ if: { segment }, serve: { variation: 'on' } }],
  fallthrough: { variation: 'off' },
})

const values = ['a', 'b', 'c']
const texts = { attribute: 'plan', op: 'startsWith', values } as const

test.each<[what: string, condition: Condition, steps: number]>([
  ['a list that is looked up', { attribute: 'plan', op: 'in', values }, 1],
  ['a list of Unleash that is looked up', { attribute: 'plan', op: 'unleash:IN', values }, 1],
  ['no value', { attribute: 'plan', op: 'exists' }, 1],
  ['texts that are compared one by one', texts, 4],
  ['texts that are searched for', { attribute: 'plan', op: 'contains', values }, 31],
  ['texts that Unleash searches for', { attribute: 'plan', op: 'unleash:STR_CONTAINS', values }, 31],
  ['patterns', { attribute: 'plan', op: 'matches', values }, 301],
  ['a pattern of Unleash', { attribute: 'plan', op: 'unleash:REGEX', values: ['a'] }, 101],
  ['values within values', { attribute: 'plan', op: 'eqJson', values: [7, ['a', { b: null, c: 'd' }]] }, 7],
  ['the opposite of a condition', { not: texts }, 5],
  ['several conditions', { all: [texts, texts, { segment: 's' }] }, 10],
  ['alternatives', { any: [texts, { flag: 'f', variations: ['on', 'off'] }] }, 6],
  ['a condition on items', { some: 'tags', if: texts }, 5],
  ['an expression', { jsonLogic: { '==': [{ var: 'a' }, 'b'] } }, 5],
])('%s: the number of steps of the condition', (_what, condition, steps) => {
  expect(countConditionSteps(condition)).toBe(steps)
})

test('a flag takes a step for itself, each prerequisite, attribute of overrides, rule and serve, and what these take', () => {
  const alone = { flag: () => undefined, segment: () => undefined }
  const serve = { variation: 'on' }
  const overrides = { group: { a: 'on', b: 'on' }, plan: { c: 'on' } }
  expect(countStepsWithReferences({}, alone)).toBe(1)
  expect(countStepsWithReferences({ fallthrough: serve }, alone)).toBe(2)
  expect(countStepsWithReferences({ fallthrough: { jsonLogic: { cat: ['o', 'n'] } } }, alone)).toBe(1 + 4)
  const prerequisites = [{ flag: 'gone', variations: ['on'] }]
  expect(countStepsWithReferences({ prerequisites, overrides, rules: [{ if: texts, serve }] }, alone)).toBe(
    1 + 1 + 2 + 5,
  )
})

test('what is asked on several ways counts once', () => {
  const segments = {
    s: {
      key: 's',
      namespace: 'default',
      if: { any: [{ segment: 't' }, { attribute: 'a', op: 'matches' as const, values: ['x'] }] },
    },
    t: { key: 't', namespace: 'default', included: ['u'] },
  }
  const segment = (key: string) => segments[key as keyof typeof segments]
  const asksSegment = (count: number) =>
    Array.from({ length: count }, () => ({ if: { segment: 's' }, serve: { variation: 'on' } }))
  const [s, t] = [1 + 1 + 1 + 101, 1]
  expect(countStepsWithReferences({ rules: asksSegment(5) }, { flag: () => undefined, segment })).toBe(
    1 + 5 * 2 + s + t,
  )
  const needs = (...flags: string[]) => ({ prerequisites: flags.map((flag) => ({ flag, variations: ['on'] })) })
  const flags = { a: { ...needs('b'), rules: asksSegment(1) }, b: { rules: asksSegment(1) } }
  const flag = (key: string) => flags[key as keyof typeof flags]
  const [a, b] = [1 + 1 + 2, 1 + 2]
  expect(countStepsWithReferences(needs('a', 'b', 'gone'), { flag, segment })).toBe(1 + 3 + a + b + s + t)
})

test(
  'a flag over the budget is rejected in writes, but evaluates if a merge or an earlier release created it',
  heavy,
  () => {
    const segment = (count: number) => ({ key: 's', if: { attribute: 'path', op: 'matches', values: patterns(count) } })
    const ruleset = rulesetOf([asking('f', 's')], [segment(600)])
    const evaluate = () => ruleset.find('default', 'default', 'f')?.evaluate({ path: 'part-7' }, 0)
    expect(evaluate()).toMatchObject({ value: true })

    const both = parseFlag('default', {
      ...asking('g', 's'),
      rules: [{ if: { all: [{ segment: 's' }, segment(600).if] }, serve: { variation: 'on' } }],
    })
    expect(checkFlagReferences(ruleset, both)[0]?.message).toContain(`The limit is ${evaluationStepsMax}`)
    const heavier = parseSegment('default', segment(1_200))
    expect(checkSegmentReferences(ruleset, heavier)).toMatchObject([
      { path: '', message: expect.stringContaining('can take 120002 steps to evaluate') },
    ])
    // The export of such a flag can be imported.
    expect(checkReferences(ruleset, [], [heavier])).toEqual([])

    ruleset.apply(createdSegment(heavier, stamp(2)))
    expect(evaluate()).toMatchObject({ value: true })
    expect(ruleset.find('default', 'default', 'f')?.fault).toContain('can take')

    ruleset.apply(createdSegment(parseSegment('default', segment(21_000)), stamp(3)))
    expect(evaluate()).toMatchObject({ reason: 'ERROR', errorCode: 'PARSE_ERROR' })
    expect(evaluate()?.errorDetails).toContain(`The limit is ${storedStepsMax}`)
  },
)

test('a segment in several rules is evaluated once per evaluation, including its error', () => {
  const reads: string[] = []
  const context = (plan: string) => ({
    get plan() {
      reads.push(plan)
      return plan
    },
  })
  const rules = [1, 2, 3].map(() => ({
    if: { all: [{ segment: 's' }, { attribute: 'x', op: 'exists' }] },
    serve: { variation: 'on' },
  }))
  const ruleset = rulesetOf(
    [{ key: 'f', enabled: true, rules, fallthrough: { variation: 'off' } }],
    [{ key: 's', if: { attribute: 'plan', op: 'eq', values: ['pro'] } }],
  )
  const flag = ruleset.find('default', 'default', 'f')
  expect(flag?.evaluate(context('pro'), 0)).toMatchObject({ value: false })
  expect(reads).toEqual(['pro'])
  expect(flag?.evaluate({ plan: 'pro', x: 1 }, 0)).toMatchObject({ value: true })
  expect(flag?.evaluate({ plan: 'free', x: 1 }, 0)).toMatchObject({ value: false })
})

test('a prerequisite of two flags is evaluated once, and again for the next context', () => {
  const asks = (key: string, flag: string) => ({
    key,
    enabled: true,
    rules: [{ if: { flag, variations: ['on'] }, serve: { variation: 'on' } }],
    fallthrough: { variation: 'off' },
  })
  const pro = { if: { attribute: 'plan', op: 'eq', values: ['pro'] }, serve: { variation: 'on' } }
  const ruleset = rulesetOf([
    { key: 'base', enabled: true, rules: [pro], fallthrough: { variation: 'off' } },
    asks('left', 'base'),
    asks('right', 'base'),
    {
      key: 'top',
      enabled: true,
      prerequisites: [
        { flag: 'left', variations: ['on'] },
        { flag: 'right', variations: ['on'] },
      ],
    },
  ])
  const top = ruleset.find('default', 'default', 'top')
  for (const plan of ['pro', 'free', 'pro']) expect(top?.evaluate({ plan }, 0).value).toBe(plan === 'pro')
  expect(explainEvaluation(top!, { plan: 'pro' }, 0).evaluation).toMatchObject({ value: true })
})

/** Random references between a few keys. */
const graphs = fc.array(fc.array(fc.nat(11), { maxLength: 3 }), { minLength: 12, maxLength: 12 })
const nextIn = (graph: readonly (readonly number[])[]) => (key: string) => (graph[Number(key)] ?? []).map(String)

test('chains are endless exactly where a walk of more than the limit is possible, whichever is asked first', () => {
  fc.assert(
    fc.property(graphs, fc.nat(11), (graph, first) => {
      const next = nextIn(graph)
      const walks = (key: string) => {
        let level = new Set([key])
        for (let depth = 1; level.size > 0; depth++) {
          if (depth > referenceDepthMax) return true
          level = new Set([...level].flatMap(next))
        }
        return false
      }
      const chains = new ReferenceChains(next)
      for (let i = 0; i < 12; i++) {
        const key = String((first + i) % 12)
        expect(chains.isEndless(key)).toBe(walks(key))
      }
    }),
  )
})

test('what leads to a key is what it can be reached from', () => {
  fc.assert(
    fc.property(graphs, fc.nat(11), (graph, target) => {
      const next = nextIn(graph)
      const keys = graph.map((_, key) => String(key))
      const leading = findAncestors(String(target), keys, next)
      for (const key of keys) expect(leading.has(key)).toBe(findReachable([key], next).has(String(target)))
    }),
  )
})

test('a chain of tens of thousands, which only a merge can tie, is endless and takes no stack', () => {
  const chains = new ReferenceChains((key) => (Number(key) < 50_000 ? [String(Number(key) + 1)] : []))
  expect(chains.isEndless('0')).toBe(true)
  expect(chains.isEndless('49990')).toBe(false)
  // A chain that was given up as a part of another one gets its own result when queried directly.
  const shorter = new ReferenceChains((key) => (Number(key) < 1_005 ? [String(Number(key) + 1)] : []))
  expect(shorter.isEndless('0')).toBe(true)
  expect(['999', '1000'].map((key) => shorter.isEndless(key))).toEqual([false, false])
})
