import fc from 'fast-check'
import { expect, test } from 'vitest'
import { formatMetricGuard } from '../../../../src/authoring/description/guard-text.ts'
import { judgeMetric, pointEveryMs } from '../../../../src/features/releases/model/metric-reading.ts'
import { parseMetricGuard } from '../../../../src/features/releases/model/parse-metric-guard.ts'

test.each([
  ['errors>=2E-2', 'errors', '>=', 0.02],
  ['job:or:up <= -.5', 'job:or:up', '<=', -0.5],
  ['(( a / b > (1e+3) ))', 'a / b', '>', 1_000],
  ['(a) / (b) > bool 1', '(a) / (b)', '>', 1],
  ['0.02 < errors', 'errors', '>', 0.02],
  ["expr: |\n  a # it's > 5\n  /\n  b\n  > 1 # why\n", 'a / b', '>', 1],
  ['a{x=~"\\")  #>", y!=`\\`} > 1', 'a{x=~"\\")  #>", y!=`\\`}', '>', 1],
  ['(a and b > 1) > 2', '(a and b > 1)', '>', 2],
])('%j is a condition', (text, query, op, limit) => {
  expect(parseMetricGuard(text)).toEqual({ query, op, limit })
})

test.each([
  ['a > 1 AND b > 2', 'move it to the end'],
  ['(a > 1) unless on() b', 'move it to the end'],
  ['a or vector(0) > 1', 'separate condition'],
  ['', 'Compare one query'],
  ['up == 0', 'Compare one query'],
  ['a > 1 < 5', 'Compare one query'],
  ['a > 2%', 'plain number'],
  ['a > 2 * b', 'plain number'],
  ['a >', 'plain number'],
  ['> 1', 'query is missing'],
  ['a) + (b > 1', 'not closed'],
  ['a{x="} > 1', 'not closed'],
])('%j is rejected with advice', (text, advice) => {
  expect(parseMetricGuard(text)).toContain(advice)
})

test('a displayed condition parses to the same guard', () => {
  const guards = fc.record({
    query: fc.constantFrom('a', '(a or b) / c{d=">"}'),
    op: fc.constantFrom('>', '>=', '<', '<='),
    limit: fc.double({ noNaN: true, noDefaultInfinity: true }).map((limit) => limit + 0),
  })
  fc.assert(fc.property(guards, (guard) => void expect(parseMetricGuard(formatMetricGuard(guard))).toEqual(guard)))
})

test.each([
  ['0001', 'healthy'],
  ['0002', 'suspect'],
  ['2000', 'suspect'],
  ['0-00', 'suspect'],
  ['22-2', 'suspect'],
  ['--22', 'breached'],
  ['222-', 'noData'],
])('with a limit of 1, the points %s are %s', (digits, state) => {
  const points = [...digits].flatMap((one, i) => (one === '-' ? [] : { atMs: i * pointEveryMs, value: Number(one) }))
  expect(judgeMetric({ query: 'a', op: '>', limit: 1 }, points, 3 * pointEveryMs).state).toBe(state)
})
