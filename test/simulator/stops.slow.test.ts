import { expect, test } from 'vitest'
import { runStopChaos } from './stop-chaos.ts'

test.each([
  { nodes: 3, seed: 12 },
  { nodes: 4, seed: 13 },
])('$nodes nodes under every fault lose no switch-off, seed $seed', async ({ nodes, seed }) => {
  const { struck, switchOffs, ...others } = await runStopChaos(seed, nodes, 40_000)
  expect([...struck.values()].reduce((sum, times) => sum + times, 0)).toBeGreaterThan(5)
  expect(switchOffs).toBeGreaterThan(10)
  for (const count of Object.values(others)) expect(count).toBeGreaterThan(0)
})

test('nodes without stops lose switch-offs', async () => {
  const releases = { isEarlier: () => true, checksEarlier: true }
  await expect(runStopChaos(12, 3, 10_000, releases)).rejects.toThrow(/is on in .* although .* turned it off/)
})

test('a switch-off that arrives while another node plans the rename of its flag stays in effect', async () => {
  const { renames } = await runStopChaos(1_004, 5, 6_000)
  expect(renames).toBeGreaterThan(0)
})
