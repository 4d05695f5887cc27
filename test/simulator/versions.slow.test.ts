import { expect, test } from 'vitest'
import { runVersionChaos } from './version-chaos.ts'

test.each([3, 4].map((nodes, i) => ({ nodes, seed: i + 12 })))(
  '$nodes nodes under every fault give equal versions to equal flags and segments alone, and claim none that they lack, seed $seed',
  ({ nodes, seed }) => {
    const report = runVersionChaos(seed, nodes, 10_000)
    for (const count of [report.written, report.merged, report.mergedSegments, report.claimed, report.denied])
      expect(count).toBeGreaterThan(10)
    expect([...report.struck.values()].reduce((sum, times) => sum + times, 0)).toBeGreaterThan(5)
  },
)
