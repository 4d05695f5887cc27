import { expect, test } from 'vitest'
import { meteredFlagsMax, usageFlagsMax } from '../../../src/base/limits.ts'
import { runAtOnce } from '../../../src/base/pauses/steps.ts'
import { clientReason } from '../../../src/counters/evaluations/cells.ts'
import { createEvaluationMeter } from '../../../src/counters/metering/evaluation-meter.ts'
import { createRuleset } from '../../../src/evaluation/ruleset/ruleset.ts'

/** Counts evaluations of flags in one namespace. `existing` has the keys of the flags that are not deleted. */
function meterOf() {
  const existing = new Set<string>()
  const meter = createEvaluationMeter({
    outcomes: { served: () => undefined },
    ruleset: createRuleset(),
    exists: (_, key) => existing.has(key),
  })
  const compiled = new Map<string, { namespace: string; environment: string; key: string }>()
  const evaluate = (key: string, times = 1, userAgent?: string) => {
    const flag = compiled.get(key) ?? { namespace: 'n', environment: 'default', key }
    compiled.set(key, flag)
    existing.add(key)
    meter.add(flag, { reason: 'STATIC', variation: 'on' }, { times, userAgent })
  }
  const remove = (...keys: string[]) => {
    for (const key of keys) existing.delete(key) && compiled.delete(key)
  }
  const series = () => new Map(meter.byFlag().map(({ key, count }) => [key, count]))
  const drained = () => {
    const cells: string[] = []
    runAtOnce(meter.drain(0, ({ flag, reason }) => cells.push(`${flag} ${reason}`)))
    return cells
  }
  return { meter, evaluate, remove, series, drained }
}

const many = Array.from({ length: meteredFlagsMax }, (_, i) => `m${i}`)

test('a new flag has a series of its own after others were deleted, and the deleted ones have none', () => {
  const { meter, evaluate, remove, series, drained } = meterOf()
  for (const key of many) evaluate(key)
  expect(series().size).toBe(meteredFlagsMax)
  remove(...many)
  evaluate('brand-new')
  expect([...series()]).toEqual([['brand-new', 1]])
  drained()
  expect([...series()]).toEqual([['brand-new', 1]])
  expect(meter.totals().STATIC).toBe(meteredFlagsMax + 1)
})

test('no series decreases when a flag gets its own, and a flag that returns begins again', () => {
  const { evaluate, remove, series, drained } = meterOf()
  for (const key of many) evaluate(key)
  evaluate('late', 5)
  expect(series().get('')).toBe(5)
  remove('m0')
  evaluate('late', 2)
  expect([series().get(''), series().get('late')]).toEqual([5, 2])
  drained()
  evaluate('m0', 3)
  expect(series().get('')).toBe(8)
  remove('m1')
  drained()
  evaluate('m0')
  expect([series().get(''), series().get('m0'), series().get('late')]).toEqual([8, 1, 2])
})

test('usage marks flags beyond its limit as used, and counts them after others were deleted', () => {
  const { evaluate, remove, drained } = meterOf()
  const all = Array.from({ length: usageFlagsMax }, (_, i) => `u${i}`)
  for (const key of all) evaluate(key)
  evaluate('late')
  expect(drained().filter((cell) => cell.startsWith('late'))).toEqual(['late USED'])
  remove('u0')
  drained()
  evaluate('late')
  expect(drained()).toContain('late STATIC')
})

test('a client that no longer uses a flag makes room for another', () => {
  const { meter, evaluate } = meterOf()
  const clients = (nowMs: number) => {
    const found: string[] = []
    runAtOnce(meter.drain(nowMs, ({ reason, variation }) => reason === clientReason && found.push(variation)))
    return found
  }
  for (let i = 0; i < 9; i++) evaluate('a', 1, `client-${i}/1.0`)
  expect(clients(0)).toHaveLength(8)
  expect(clients(21_600_000)).toEqual([])
  evaluate('a', 1, 'client-8/1.0')
  expect(clients(21_600_001)).toEqual(['client-8'])
})

test.each([1, 2, 3, 4, 5, 6])('no evaluation is lost if a flag is deleted during pause %i of a drain', (pause) => {
  const { meter, evaluate, remove } = meterOf()
  let [total, pauses] = [0, 0]
  const drain = () => meter.drain(0, (_, count) => (total += count))
  for (const key of ['deleted', 'kept']) evaluate(key)
  for (const _ of drain()) {
    if (++pauses !== pause) continue
    for (const key of ['deleted', 'kept']) evaluate(key)
    remove('deleted')
  }
  runAtOnce(drain())
  expect(total).toBe(4)
})
