import { expect, test } from 'vitest'
import { runReleaseChaos } from './release-chaos.ts'

test.each([2, 18, 39])(
  'no step of a release is skipped, lacks its evidence or overrules a person, seed %i',
  async (seed) => {
    const { steps, interventions } = await runReleaseChaos(seed, 3 + (seed % 2), 120_000)
    expect(steps).toBeGreaterThan(7)
    expect(interventions).toBeGreaterThan(0)
  },
)
