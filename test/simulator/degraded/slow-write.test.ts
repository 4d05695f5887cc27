import { expect, test } from 'vitest'
import { writeFormat } from '../../../src/catalog/writes/write-format.ts'
import { compression } from '../../../src/node/compression.ts'
import { changeBy } from '../../support/write-as.ts'
import { advance, finished, SimCatalogs } from '../sim-catalogs.ts'
import { Simulation } from '../simulation.ts'

const change = changeBy({ id: 'sim', name: 'sim', from: '' })

test.each([
  ['the same segment', 'beta', { attempts: 2, included: ['quick', 'slow'] }],
  ['another segment', 'other', { attempts: 1, included: ['slow'] }],
])('a write that plans for too long lets a peer change %s, and overwrites nothing', async (_name, key, expected) => {
  const simulation = new Simulation({ seed: 1, nodes: 2, node: { format: writeFormat(compression) } })
  const catalogs = new SimCatalogs(simulation, {})
  simulation.onEvent((node, event) => catalogs.loaded(node)?.onReplicaEvent(event))
  const [slow, quick] = [catalogs.of(simulation.node(0)), catalogs.of(simulation.node(1))]
  const planned = Promise.withResolvers<void>()
  let attempts = 0
  const written = slow.write(change, async (options) => {
    attempts++
    const { included = [] } = slow.segments.get('default', 'beta') ?? {}
    await planned.promise
    await slow.segments.put('default', 'beta', { included: [...included, 'slow'] }, options)
  })
  await advance(simulation, 100)
  await finished(
    simulation,
    quick.write(change, (options) => quick.segments.put('default', key, { included: ['quick'] }, options)),
  )
  planned.resolve()
  await finished(simulation, written)
  expect({ attempts, included: quick.segments.get('default', 'beta')?.included }).toEqual(expected)
})
