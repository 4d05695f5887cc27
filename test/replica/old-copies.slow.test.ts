import fc from 'fast-check'
import { expect, test } from 'vitest'
import { SimDisk } from '../simulator/disk.ts'
import type { SimNode } from '../simulator/sim-node.ts'
import { Simulation } from '../simulator/simulation.ts'
import { put } from '../simulator/workload.ts'

const dayMs = 86_400_000

const histories = fc.record({
  seed: fc.nat(),
  ageDays: fc.integer({ min: 31, max: 3_650 }),
  /** True if an earlier release has written the disks. */
  isEarlier: fc.boolean(),
  starts: fc.array(
    fc.record({ disk: fc.constantFrom('copy', 'current', 'empty'), pauseMs: fc.constantFrom(0, 20, 150, 5_000) }),
    { minLength: 2, maxLength: 6 },
  ),
})

/** Returns the disk of a node after a stop. An earlier release leaves it without old tombstones. */
function copyDisk(simulation: Simulation, node: SimNode, isEarlier: boolean): SimDisk {
  node.rules.saveAll(node.now())
  simulation.run(1_000)
  const disk = node.disk.snapshot()
  if (!isEarlier) return disk
  const { records, notes } = disk.load()
  const { forgotAtWallMs: _, ...earlierNotes } = notes
  disk.forget([...records].flatMap(({ key, value }) => (value === null ? key : [])))
  disk.append([], earlierNotes)
  disk.sync(simulation.random)
  return disk
}

const hasValue = (node: SimNode, key: string) => Boolean(node.rules.get(key)?.value)

test('an old copy, started in any order with other nodes, loses nothing and undoes nothing', () => {
  fc.assert(
    fc.property(histories, ({ seed, ageDays, isEarlier, starts }) => {
      const simulation = new Simulation({ seed, nodes: 1 })
      const first = simulation.node(0)
      for (const key of ['kept', 'revoked']) put(first, key, 'v')
      const copy = copyDisk(simulation, first, isEarlier)
      put(first, 'revoked', null)
      simulation.skip(ageDays * dayMs)
      const disks = { copy, current: copyDisk(simulation, first, isEarlier), empty: new SimDisk() }
      simulation.crash(first)

      const refusing = new Set<SimNode>()
      simulation.onEvent((node, { type }) => type === 'too-old' && refusing.add(node))
      const nodes = starts.map(({ disk, pauseMs }) => {
        const node = simulation.addNode()
        node.disk = disks[disk].snapshot()
        node.clock.step(ageDays * dayMs)
        simulation.start(node)
        simulation.run(pauseMs)
        return { disk, node }
      })
      simulation.run(60_000)

      const has = (kind: string) => starts.some(({ disk }) => disk === kind)
      for (const { disk, node } of nodes) {
        expect(hasValue(node, 'kept')).toBe(has('copy') || has('current'))
        // An empty node can have received the copy, and then refuses too.
        if (disk !== 'empty' || !isEarlier)
          expect(refusing.has(node)).toBe(isEarlier && disk === 'copy' && has('current'))
        expect(hasValue(node, 'revoked')).toBe(has('current') ? refusing.has(node) : has('copy'))
      }
    }),
  )
})
