import { expect, test } from 'vitest'
import { writeFormat } from '../../src/catalog/writes/write-format.ts'
import { compression } from '../../src/node/compression.ts'
import { Releases, runReleaseChaos } from './release-chaos.ts'
import { finished } from './sim-catalogs.ts'
import type { SimNode } from './sim-node.ts'
import { Simulation } from './simulation.ts'

test.each([2, 18, 39])(
  'no step of a release is skipped, lacks its evidence or overrules a person, seed %i',
  async (seed) => {
    const { steps, interventions } = await runReleaseChaos(seed, 3 + (seed % 2), 120_000)
    expect(steps).toBeGreaterThan(7)
    expect(interventions).toBeGreaterThan(0)
  },
)

test.each([1, 2, 3])(
  'a pause wins over the later steps of replacement nodes that never saw it, seed %i',
  async (seed) => {
    const simulation = new Simulation({ seed, nodes: 4, node: { format: writeFormat(compression) } })
    const releases = new Releases(simulation, true)
    await releases.begin()
    simulation.converge()
    const [isolated, ...others] = simulation.nodes as [SimNode, ...SimNode[]]
    simulation.partition([isolated], others.slice(0, 1), others.slice(1))
    await finished(simulation, releases.intervene(isolated, 'b'))
    await releases.run(150_000, false)
    expect(Math.max(...releases.percentages('b'))).toBeGreaterThan(30)

    simulation.heal()
    await releases.run(60_000, false)
    expect(releases.percentages('b')).toEqual([20, 20, 20, 20])
    expect(releases.overwritten('b')).toEqual(new Set(['release']))
  },
)
