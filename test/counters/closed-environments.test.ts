// @module-tag heavy

import { expect, test } from 'vitest'
import { markReason } from '../../src/counters/evaluations/cells.ts'
import { EvaluationCounter } from '../../src/counters/evaluations/evaluation-counter.ts'
import { createEvaluationMeter } from '../../src/counters/metering/evaluation-meter.ts'

const flags = Array.from({ length: 300 }, (_, i) => `f${i}`)

function startCounting() {
  const environments = new Set(['default'])
  const meter = createEvaluationMeter({
    outcomes: { served: () => undefined },
    exists: () => true,
    ruleset: { environment: (_namespace, name) => (environments.has(name) ? name : 'default') },
  })
  let runs = 0
  let nowMs = Date.UTC(2027, 0)
  const counter = new EvaluationCounter(() => `${++runs}`.padStart(16, '0'), nowMs)
  counter.feedFrom(meter.drain, ({ flag: key, ...scope }) => meter.isDeleted({ ...scope, key }))

  /** Evaluates all flags, and returns how many of them have a count of their own. */
  function evaluateAll(environment: string, variation: string, afterMs: number): number {
    nowMs += afterMs
    const now = { wallMs: nowMs, monotonicMs: nowMs }
    for (const key of flags)
      meter.add(
        { namespace: 'default', environment, key },
        { variation, reason: 'STATIC' },
        { times: 1, userAgent: undefined },
      )
    const counted = counter.pending(now).filter(({ cell }) => cell.flag !== '' && cell.reason !== markReason)
    counter.flush(now, false)
    return counted.length
  }
  return { environments, meter, evaluateAll, countRuns: () => runs }
}

test('the environments of 200 closed pull requests take no places, and metrics keep their evaluations', () => {
  const { environments, meter, evaluateAll, countRuns } = startCounting()
  for (let i = 0; i < 200; i++) {
    environments.add(`pr-${i}`)
    expect(evaluateAll(`pr-${i}`, 'on', 5_000), `pr-${i}`).toBe(flags.length)
    environments.delete(`pr-${i}`)
  }
  expect(meter.byFlag()[0]).toMatchObject({ key: 'f0', count: 200 })
  expect(countRuns()).toBeLessThan(10)
})

test('variations that are no longer served take no places', () => {
  const { evaluateAll } = startCounting()
  for (let day = 0; day < 150; day++) expect(evaluateAll('default', `v${day}`, 86_400_000)).toBe(flags.length)
})

test('a node whose cells are all in use keeps its run', () => {
  const { evaluateAll, countRuns } = startCounting()
  for (let i = 0; i < 150; i++) evaluateAll('default', `v${i % 75}`, 60_000)
  expect(countRuns()).toBe(1)
})
