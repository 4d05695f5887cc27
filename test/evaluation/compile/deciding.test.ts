import { expect, test } from 'vitest'
import { evaluationStepsMax } from '../../../src/base/limits.ts'
import { Decisions } from '../../../src/evaluation/compile/deciding.ts'
import { explainEvaluation } from '../../../src/evaluation/compile/explain/explanation.ts'
import type { EvaluationContext } from '../../../src/evaluation/model/model.ts'
import { rulesetOf } from '../testbed.ts'

function flag(key: string, ...conditions: object[]): object {
  const rules = conditions.map((condition) => ({ if: condition, serve: { variation: 'on' } }))
  return { key, enabled: true, rules, fallthrough: { variation: 'off' } }
}

function together(flags: readonly object[], context: EvaluationContext) {
  const decisions = new Decisions()
  return rulesetOf(flags)
    .all('default', 'default')
    .map((one) => one.evaluate(context, 0, decisions))
}

test('a condition of several flags is evaluated once for all of them, and again for the next context', () => {
  const reads: string[] = []
  const context = (plan: string) => ({
    get plan() {
      reads.push(plan)
      return plan
    },
  })
  const pro = { all: [{ attribute: 'plan', op: 'eq', values: ['pro'] }] }
  const flags = ['a', 'b', 'c'].map((key) => flag(key, pro))
  expect(together(flags, context('pro')).map(({ value }) => value)).toEqual([true, true, true])
  expect(together(flags, context('free')).map(({ value }) => value)).toEqual([false, false, false])
  expect(reads).toEqual(['pro', 'free'])
})

test('each flag answers for the steps that it lets a list take: together they get the results that each gets alone', () => {
  const context = { tags: Array.from({ length: 1_000 }, () => 'x') }
  const values = Array.from({ length: (0.7 * evaluationStepsMax) / 10_000 }, (_, i) => `y${i}`)
  const tagged = { attribute: 'tags', op: 'contains', values }
  const flags = [flag('a', tagged), flag('b', tagged), flag('c', tagged, tagged)]
  const ruleset = rulesetOf(flags)
  const alone = ruleset.all('default', 'default').map((each) => each.evaluate(context, 0))
  expect(alone.map(({ reason }) => reason)).toEqual(['DEFAULT', 'DEFAULT', 'ERROR'])
  expect(together(flags, context)).toEqual(alone)
})

test('an explanation leaves nothing behind for the evaluations after it', () => {
  const pro = { attribute: 'plan', op: 'eq', values: ['pro'] }
  const [found] = rulesetOf([flag('a', pro)]).all('default', 'default')
  expect(explainEvaluation(found!, { plan: 'pro' }, 0).evaluation.value).toBe(true)
  expect(['pro', 'free', 'pro'].map((plan) => found?.evaluate({ plan }, 0).value)).toEqual([true, false, true])
})

test('equal conditions that depend on more than the context are evaluated separately for each flag', () => {
  const isA = { jsonLogic: { '===': [{ var: '$flagd.flagKey' }, 'a'] } }
  expect(together([flag('a', isA), flag('b', isA)], {}).map(({ value }) => value)).toEqual([true, false])
  const [ours, theirs] = [['u'], ['v']].map((included) =>
    rulesetOf([flag('a', { segment: 's' })], [{ key: 's', included }]).all('default', 'default'),
  )
  const decisions = new Decisions()
  const results = [...(ours ?? []), ...(theirs ?? [])].map((one) => one.evaluate({ targetingKey: 'u' }, 0, decisions))
  expect(results.map(({ value }) => value)).toEqual([true, false])
})
