import { expect, test } from 'vitest'
import { writeFormat } from '../../../src/catalog/writes/write-format.ts'
import { compression } from '../../../src/node/compression.ts'
import { NodeViews } from '../node-views.ts'
import type { SimNode } from '../sim-node.ts'
import { Simulation } from '../simulation.ts'

const flags = Array.from({ length: 100 }, (_, index) => ({ key: `f${index}`, enabled: true }))

/** Runs until the peer has merged a part of the import. The whole merge takes several sync timeouts. */
function importHalfway() {
  const node = { format: writeFormat(compression), slowMerges: { recordsPerStep: 16, stepMs: 500 } }
  const simulation = new Simulation({ seed: 1, nodes: 2, node })
  const [writer, peer] = simulation.running as [SimNode, SimNode]
  const views = new NodeViews(simulation.random)
  simulation.onEvent((at, event) => event.type === 'changed' && views.onChanged(at, event.keys))
  const countFlags = () => views.of(peer).ruleset.size().flags
  views.write(writer, [{ key: 'earlier', enabled: true }])
  simulation.run(3_000)
  views.write(writer, flags)
  simulation.runUntil(() => countFlags() >= 30, 60_000)
  expect(countFlags()).toBeLessThan(50)
  return { simulation, writer, peer, views, countFlags }
}

test('the session outlasts the merge, and a switch-off does not wait for it', () => {
  const { simulation, writer, peer, views, countFlags } = importHalfway()
  views.write(writer, [{ key: 'earlier', enabled: false }])
  simulation.run(100)
  expect(views.of(peer).ruleset.flag('default', 'earlier')?.enabled).toBe(false)
  expect(countFlags()).toBeLessThan(60)
  simulation.converge(60_000)
  for (const node of [writer, peer]) expect(node.rules.counters().syncs_timed_out).toBe(0)
})

test.each([
  ['nothing', [], 1],
  ['a switch-off', [{ key: 'earlier', enabled: false }], 1],
  ['an edit, which can refer to the import', [{ key: 'earlier', description: 'edited' }], 101],
])('after writing %s, a crash leaves all of the import or none', (_, changes, expected) => {
  const { simulation, peer, views, countFlags } = importHalfway()
  if (changes.length > 0) views.write(peer, changes)
  simulation.run(2_000)
  simulation.crash(peer)
  simulation.start(peer)
  expect(countFlags()).toBe(expected)
})
