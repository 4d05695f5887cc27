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
  const runSeeds = async () => {
    for (let seed = 1; seed <= 30; seed++) await runStopChaos(seed, 3, 10_000, releases)
  }
  await expect(runSeeds()).rejects.toThrow(/is on in .* although .* turned it off/)
})
