import { expect, test } from 'vitest'
import { runAtOnce } from '../../../src/base/pauses/steps.ts'
import { clientReason } from '../../../src/counters/evaluations/cells.ts'
import { ResultCounts } from '../../../src/counters/metering/buffered-counts.ts'
import { createEvaluationMeter } from '../../../src/counters/metering/evaluation-meter.ts'
import { BulkTable } from '../../../src/evaluation/compile/bulk-table.ts'
import { parseFlag } from '../../../src/evaluation/compile/check/parse.ts'
import { createRuleset } from '../../../src/evaluation/ruleset/ruleset.ts'

test('evaluations that are counted together are reported once, with their clients', () => {
  const flag = createRuleset().draft(parseFlag('default', { key: 'f', enabled: false }), 'default')
  const counts = new ResultCounts(new BulkTable([flag]).answers)
  const meter = createEvaluationMeter({
    outcomes: { served: () => undefined },
    ruleset: createRuleset(),
    exists: () => true,
  })
  const flushed = () => {
    const cells: string[] = []
    runAtOnce(meter.drain(0, ({ variation, reason }, count) => cells.push(`${variation} ${reason} ${count}`)))
    return cells
  }
  for (const userAgent of ['one/1', 'two/1', 'one/1', undefined]) {
    meter.countAll(counts, Int32Array.of(0, -1), { context: {}, nowMs: 0, userAgent })
  }
  expect(flushed()).toEqual(['off DISABLED 4', `one ${clientReason} 1`, `two ${clientReason} 1`])
  expect(flushed()).toEqual([])
})
