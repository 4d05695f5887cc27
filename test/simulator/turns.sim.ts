import { test } from 'vitest'
import { runTurnChaos } from './turn-chaos.ts'

/** See chaos.sim.ts. */
const seeds = Number(process.env.SIM_SEEDS ?? 500)
const firstSeed = Number(process.env.SIM_FIRST_SEED ?? 1_000)

test(`${seeds} seeds of 2 to 7 nodes end every write in time, and lose none while they are connected`, () => {
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) runTurnChaos(seed, 2 + (seed % 6), 30_000)
})
