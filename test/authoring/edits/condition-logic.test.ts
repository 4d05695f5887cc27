import { expect, test } from 'vitest'
import { ConditionLogic } from '../../../src/authoring/edits/condition-logic.ts'
import { conditionLogicStepsMax } from '../../../src/base/limits.ts'
import type { Condition, Json, Operator } from '../../../src/evaluation/model/model.ts'

const a = (op: Operator, ...values: Json[]): Condition => ({ attribute: 'a', op, values })
const pro: Condition = { attribute: 'plan', op: 'eq', values: ['pro'] }
const staff: Condition = { segment: 'staff' }
const everybody: Condition = { all: [] }
const nobody: Condition = { any: [] }

/** Whether the first condition implies the second, and the reverse. */
test.each<[one: Condition, other: Condition, implies: boolean, implied: boolean]>([
  [a('eq', 'x'), a('in', 'x'), true, true],
  [a('eq', 'x'), a('in', 'x', 'y'), true, false],
  [a('neq', 'x', 'y'), a('notIn', 'x'), true, false],
  [a('notContains', 'x', 'y'), a('notContains', 'x'), true, false],
  [a('startsWith', 'x'), a('startsWith', 'y', 'x'), true, false],
  [a('eq', 'x'), a('eq', 'y'), false, false],
  [a('eq', 'x'), a('startsWith', 'x', 'y'), false, false],
  [a('eq', 'x'), { attribute: 'b', op: 'eq', values: ['x', 'y'] }, false, false],
  [a('eq', 'x'), { ...a('eq', 'x', 'y'), caseInsensitive: true } as Condition, false, false],
  [a('eq', 'x'), { ...a('eq', 'x'), caseInsensitive: false } as Condition, true, true],
  [a('gte', 21), a('gte', 18), true, false],
  [a('gt', 18), a('gt', 18, 40), true, true],
  [a('gt', 25), a('gt', 18, 30), true, false],
  [a('lt', 18), a('lt', 21), true, false],
  [a('lte', 25), a('lte', 18, 30), true, false],
  [a('lt', 30), a('lt', 18, 30), true, true],
  [a('gt', 21), a('gte', 18), false, false],
  [a('gt', '10'), a('gt', '5'), false, false],
  [a('lt', 5), a('lt', '10'), false, false],
  [a('between', 0, 5), a('between', 1, 10), false, false],
  [a('in'), a('in', 'x'), false, false],
  [staff, { not: { not: staff } }, true, true],
  [staff, { not: staff }, false, false],
  [{ not: pro }, { attribute: 'plan', op: 'neq', values: ['pro'] }, true, true],
  [a('exists'), { not: a('notExists') }, true, true],
  [a('semverEq', '1.0.0'), { not: a('semverNeq', '1.0.0') }, true, true],
  [a('cidr', '::1'), { not: a('notCidr', '::1') }, true, true],
  [{ all: [pro, staff] }, staff, true, false],
  [{ all: [pro, staff] }, { all: [staff] }, true, false],
  [staff, { any: [pro, staff] }, true, false],
  [{ any: [staff, pro] }, { any: [pro, a('eq', 'x'), staff] }, true, false],
  [{ all: [pro, staff] }, { any: [a('eq', 'x'), staff] }, true, false],
  [{ any: [pro, staff] }, { all: [pro, staff] }, false, true],
  [pro, everybody, true, false],
  [nobody, pro, true, false],
])('%j implies %j: %j, and the other way round: %j', (one, other, implies, implied) => {
  expect([new ConditionLogic().implies(one, other), new ConditionLogic().implies(other, one)]).toEqual([
    implies,
    implied,
  ])
})

test.each<[condition: Condition, always: boolean, never: boolean]>([
  [everybody, true, false],
  [nobody, false, true],
  [{ not: everybody }, false, true],
  [{ not: nobody }, true, false],
  [pro, false, false],
  [{ not: pro }, false, false],
  [{ all: [everybody, pro] }, false, false],
  [{ all: [pro, nobody] }, false, true],
  [{ any: [nobody, pro] }, false, false],
  [{ any: [pro, everybody] }, true, false],
  [{ any: [pro, { not: pro }] }, true, false],
  [{ all: [{ not: pro }, staff, pro] }, false, true],
  [{ all: [pro, pro] }, false, false],
  [{ any: [{ not: pro }, { not: pro }] }, false, false],
  [{ flag: 'f', variations: [] }, false, true],
  [{ flag: 'f', variations: ['on'] }, false, false],
  [{ bucket: { salt: '', below: 0 } }, false, true],
  [{ bucket: { salt: '', below: 1 } }, false, false],
  [{ some: 'tags', if: everybody }, false, false],
])('%j is always true: %j, never true: %j', (condition, always, never) => {
  const logic = new ConditionLogic()
  expect([logic.always(condition), logic.never(condition)]).toEqual([always, never])
  // The cached results are equal.
  expect([logic.always(condition), logic.never(condition)]).toEqual([always, never])
})

test('conditions are the same in all but words where their identities are equal', () => {
  const logic = new ConditionLogic()
  expect(logic.identity({ not: pro })).toBe(logic.identity({ attribute: 'plan', op: 'notIn', values: ['pro'] }))
  expect(logic.identity(pro)).not.toBe(logic.identity({ not: pro }))
  expect(logic.identity(pro)).not.toBe(logic.identity(staff))
})

test('beyond the step limit, all results are unknown, and long lists of values take more steps', () => {
  const logic = new ConditionLogic()
  const values = Array.from({ length: conditionLogicStepsMax / 2 }, (_, i) => i)
  expect(logic.exhausted).toBe(false)
  expect(logic.implies(a('in', ...values), a('in', ...values, 'x'))).toBe(true)
  expect(logic.exhausted).toBe(true)
  expect(logic.implies(pro, pro)).toBe(false)
  const patient = new ConditionLogic()
  for (let i = 0; i < conditionLogicStepsMax; i++) patient.implies(pro, staff)
  // A comparison of different kinds takes one step.
  expect(patient.exhausted).toBe(true)
})
