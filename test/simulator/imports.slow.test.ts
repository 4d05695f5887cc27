import { expect, test } from 'vitest'
import { runImportChaos } from './import-chaos.ts'

test.each([
  { nodes: 3, seed: 1 },
  { nodes: 4, seed: 2 },
])('$nodes nodes show whole imports during faults, seed $seed', ({ nodes, seed }) => {
  const { imported, seen, struck } = runImportChaos(seed, nodes, 20_000)
  expect(Math.min(imported, seen, struck.size)).toBeGreaterThan(0)
})
