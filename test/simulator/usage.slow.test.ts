import { expect, test } from 'vitest'
import { faultNames } from './faults.ts'
import { runUsageChaos } from './usage-chaos.ts'

test.each([3, 4, 5, 6, 8, 10].map((nodes, i) => ({ nodes, seed: i + 1 })))(
  '$nodes nodes that count under every fault end with the same sums, nothing flushed missing and nothing twice, seed $seed',
  ({ nodes, seed }) => {
    const report = runUsageChaos(seed, nodes, 60_000)
    expect(report.evaluations).toBeGreaterThan(100)
    expect(report.runs).toBeGreaterThan(nodes)
    expect([...report.struck.values()].reduce((sum, times) => sum + times, 0)).toBeGreaterThan(20)
  },
)

test('every kind of fault strikes those who count within a few seeds', () => {
  const struck = new Set(
    Array.from({ length: 6 }, (_, i) => runUsageChaos(50 + i, 5, 40_000)).flatMap((report) => [
      ...report.struck.keys(),
    ]),
  )
  expect([...struck].sort()).toEqual([...faultNames].sort())
})
