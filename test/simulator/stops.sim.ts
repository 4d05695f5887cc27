import { test } from 'vitest'
import { runStopChaos } from './stop-chaos.ts'

/** See chaos.sim.ts. */
const seeds = Number(process.env.SIM_SEEDS ?? 2_000)
const firstSeed = Number(process.env.SIM_FIRST_SEED ?? 1_000)
const seedsPerTest = 50

const batches = Array.from({ length: Math.ceil(seeds / seedsPerTest) }, (_, i) => firstSeed + i * seedsPerTest)

test.each(batches)('fifty seeds of 3 to 5 nodes under every fault lose no switch-off, from seed %i', async (from) => {
  for (let seed = from; seed < from + seedsPerTest; seed++) await runStopChaos(seed, 3 + (seed % 3), 6_000)
})
