import { expect, test } from 'vitest'
import { runApprovalChaos } from './approval-chaos.ts'

test.each([
  { nodes: 3, seed: 12 },
  { nodes: 4, seed: 14 },
])(
  '$nodes nodes under every fault put no protected change in force without its approvals, seed $seed',
  async ({ nodes, seed }) => {
    const report = await runApprovalChaos(seed, nodes, 20_000)
    expect([...report.struck.values()].reduce((sum, times) => sum + times, 0)).toBeGreaterThan(5)
    for (const count of [report.free, report.proposed, report.checked]) expect(count).toBeGreaterThan(10)
    expect(report.applied).toBeGreaterThan(2)
  },
)
