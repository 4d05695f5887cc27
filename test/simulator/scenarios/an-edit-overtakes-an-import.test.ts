import { expect, test } from 'vitest'
import type { CatalogCore } from '../../../src/catalog/catalog.ts'
import { writeFormat } from '../../../src/catalog/writes/write-format.ts'
import { compression } from '../../../src/node/compression.ts'
import { changeBy } from '../../support/write-as.ts'
import { advance, finished, SimCatalogs } from '../sim-catalogs.ts'
import { Simulation } from '../simulation.ts'

const change = changeBy({ id: 'ann', name: 'ann', from: '' })
const describeFlags = (description: string) => Array.from({ length: 300 }, (_, i) => ({ key: `f${i}`, description }))
const importAt = ({ write, importDocument }: CatalogCore, flags: readonly object[]) =>
  write(change, (options) => importDocument({ flags }, 'merge', 'default', options))

/** Runs until the second import has outlasted its turn, but has not reached the peer yet. */
async function startSlowImport() {
  const slowMerges = { recordsPerStep: 50, stepMs: 0 }
  const simulation = new Simulation({ seed: 1, nodes: 2, node: { format: writeFormat(compression), slowMerges } })
  const catalogs = new SimCatalogs(simulation, {})
  simulation.onEvent((node, event) => catalogs.loaded(node)?.onReplicaEvent(event))
  const [writer, peer] = [catalogs.of(simulation.node(0)), catalogs.of(simulation.node(1))]
  await finished(simulation, importAt(writer, [...describeFlags('old'), { key: 'other' }]))
  await advance(simulation, 10_000)
  slowMerges.stepMs = 600
  const root = simulation.node(0).rules.root()
  void importAt(writer, describeFlags('new'))
  while (simulation.node(0).rules.root() === root) await advance(simulation, 100)
  const edit = async (key: string) => {
    await finished(
      simulation,
      peer.write(change, (options) => peer.flags.patch('default', key, { owner: 'ann' }, options)),
    )
  }
  return { simulation, edit, readFlag: () => peer.flags.get('default', 'f100') }
}

test('an edit waits for an import of the same flag, but not for one of other flags', async () => {
  const { edit, readFlag } = await startSlowImport()
  await edit('other')
  expect(readFlag()).toMatchObject({ description: 'old' })
  await edit('f100')
  expect(readFlag()).toMatchObject({ description: 'new', owner: 'ann' })
})

test('an edit goes ahead if the importing node crashes', async () => {
  const { simulation, edit, readFlag } = await startSlowImport()
  simulation.crash(simulation.node(0))
  await edit('f100')
  expect(readFlag()).toMatchObject({ description: 'old', owner: 'ann' })
})
