// @module-tag heavy

import { expect, test } from 'vitest'
import { Simulation } from '../simulation.ts'
import { put } from '../workload.ts'

const dayMs = 86_400_000

/**
 * The node ran all the time, so it merged normally with the others, which had forgotten the deletion. Two nodes that
 * are alone both keep their deletions.
 */
test.each([2, 3])(
  'nothing deleted returns with a node of %i that was isolated for longer than deletions are kept',
  (nodes) => {
    const simulation = new Simulation({ seed: 1, nodes })
    simulation.run(1_000)
    put(simulation.node(0), 'deleted', '1')
    put(simulation.node(0), 'kept', '1')
    simulation.skip(dayMs)
    // A node that continues from its disk is no newcomer.
    for (const node of simulation.nodes) {
      simulation.crash(node)
      simulation.start(node)
      simulation.run(5_000)
    }
    const isolated = simulation.node(nodes - 1)
    simulation.partition([isolated], simulation.nodes.slice(0, nodes - 1))
    simulation.run(10_000)
    put(simulation.node(0), 'deleted', null)
    put(isolated, 'written alone', '1')
    simulation.run(1_000)
    for (let week = 0; week < 5; week++) simulation.skip(7 * dayMs)
    simulation.heal()
    simulation.run(20_000)
    simulation.converge()
    const values = simulation.nodes.map((node) =>
      ['deleted', 'kept', 'written alone'].filter((key) => node.replica?.collection('rules').get(key)?.value),
    )
    expect(values).toEqual(simulation.nodes.map(() => ['kept', 'written alone']))
  },
)
