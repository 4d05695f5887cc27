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
  await finished(
    simulation,
    importAt(writer, [...describeFlags('old'), { key: 'other' }, { key: 'dependent', enabled: true }]),
  )
  await advance(simulation, 10_000)
  slowMerges.stepMs = 600
  const root = simulation.node(0).rules.root()
  const dependent = { key: 'dependent', enabled: true, prerequisites: [{ flag: 'added', variations: ['on'] }] }
  void importAt(writer, [...describeFlags('new'), { key: 'added', enabled: true }, dependent])
  while (simulation.node(0).rules.root() === root) await advance(simulation, 100)
  const edit = (key: string, patch: object = { owner: 'ann' }, { write, flags } = peer, request = change) =>
    finished(
      simulation,
      write(request, (options) => flags.patch('default', key, patch, options)),
    )
  return { simulation, writer, peer, edit, readFlag: () => peer.flags.get('default', 'f100') }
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

test('an edit that restores the earlier value is not mistaken for a no-op', async () => {
  const { edit, writer } = await startSlowImport()
  await edit('f100', { description: 'old' })
  expect(['f99', 'f100'].map((key) => writer.flags.get('default', key)?.description)).toEqual(['new', 'old'])
})

test('a switch-off waits for the import that creates its flag', async () => {
  const { edit, peer } = await startSlowImport()
  await edit('added', { enabled: false }, peer, { ...change, kind: 'switch-off' })
  expect(peer.flags.get('default', 'added')?.enabled).toBe(false)
})

test('an edit does not overtake the import of its prerequisite', async () => {
  const { simulation, edit, writer, peer } = await startSlowImport()
  const faults: unknown[] = []
  peer.onChange(() => faults.push(peer.ruleset.find('default', 'default', 'dependent')?.fault))
  await edit('dependent', { owner: 'ann' }, writer)
  await advance(simulation, 40_000)
  expect(faults.filter(Boolean)).toEqual([])
  expect(peer.flags.get('default', 'dependent')).toEqual(writer.flags.get('default', 'dependent'))
  expect(peer.root()).toBe(writer.root())
})
