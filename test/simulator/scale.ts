import { existsSync, readFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { publish, spread, tenth } from '../../bench/support/report.ts'
import type { NetworkCounters } from './network.ts'
import { propagate } from './propagation.ts'
import { measureRegions } from './regions.ts'
import { Simulation, type SimulationOptions } from './simulation.ts'
import { put } from './workload.ts'

/**
 * Measures how a mesh scales, with the real replica in simulated time on a simulated network: the cost of a write per
 * node and its propagation time, the traffic of an idle node, and the convergence time after a partition into halves.
 * `scale-membership` measures the membership. Takes four minutes up to 1,000 nodes, and 12 GB of memory for 10,000.
 * Sizes that are not measured keep their earlier results.
 * `node --max-old-space-size=12000 test/simulator/scale.ts [--nodes 3,10,32,100,316,1000,3162,10000]`
 */
const { values } = parseArgs({
  options: { nodes: { type: 'string', default: '3,10,32,100,316,1000,3162,10000' } },
})

/** If all 10,000 nodes knew each other, their peer tables would have 10^8 entries, too many for one process. */
const peersKnownMax = 1_000
/** A cut is a set of links, which grows with the square of the mesh. */
const healedNodesMax = 1_000
const quietMs = 10_000

const asked = values.nodes.split(',').map(Number)
const measured = asked.map((nodes) => {
  const row = {
    nodes,
    ...measureWrites({ seed: nodes, nodes, hopMs: 1, peersKnown: peersKnownMax }),
    healMs: heal(nodes),
  }
  console.error(JSON.stringify(row))
  return row
})
const sizes = [...earlierSizes().filter(({ nodes }) => !asked.includes(nodes)), ...measured]
sizes.sort((a, b) => a.nodes - b.nodes)

const regions = [9, 90].map((nodes) => measureRegions({ seed: 1, nodes, apartMs: 80, lossRate: 0.01, writes: 500 }))
publish('scale', { sizes, regions })

function earlierSizes(): typeof measured {
  const file = new URL('../../bench/results/scale.json', import.meta.url)
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')).sizes : []
}

function measureWrites(options: SimulationOptions) {
  const simulation = new Simulation(options)
  const { network, nodes } = simulation
  simulation.run(5_000)
  const beforeQuiet = { ...network.counters }
  simulation.run(quietMs)
  const quiet = sentSince(beforeQuiet, network.counters)
  const quietPerMs = { packets: quiet.packets / quietMs, bytes: quiet.bytes / quietMs }

  const writes = nodes.length > peersKnownMax ? 20 : 100
  const [beforeWrites, startedMs] = [{ ...network.counters }, simulation.queue.nowMs]
  const visibleMs = propagate(simulation, writes)
  const { packets, bytes } = sentSince(beforeWrites, network.counters)
  const tookMs = simulation.queue.nowMs - startedMs
  return {
    visibleMs: spread(visibleMs),
    packetsPerNodeAndWrite: tenth((packets - quietPerMs.packets * tookMs) / writes / nodes.length),
    bytesPerNodeAndWrite: Math.round((bytes - quietPerMs.bytes * tookMs) / writes / nodes.length),
    quietBytesPerNodeAndSecond: Math.round((1_000 * quietPerMs.bytes) / nodes.length),
  }
}

function sentSince(before: NetworkCounters, now: NetworkCounters): { packets: number; bytes: number } {
  return {
    packets: now.packets - before.packets + now.frames - before.frames,
    bytes: now.packetBytes - before.packetBytes + now.frameBytes - before.frameBytes,
  }
}

/**
 * Returns the simulated milliseconds from the end of a partition until all roots are equal. Each half received 100
 * writes.
 */
function heal(count: number): number | null {
  if (count > healedNodesMax) return null
  const simulation = new Simulation({ seed: count, nodes: count, hopMs: 1 })
  simulation.run(2_000)
  const half = Math.ceil(count / 2)
  simulation.partition(simulation.nodes.slice(0, half), simulation.nodes.slice(half))
  simulation.run(10_000)
  for (let i = 0; i < 200; i++) {
    put(simulation.node(i % count), `change-${i}`, 'x'.repeat(200))
    simulation.run(10)
  }
  simulation.run(2_000)
  simulation.heal()
  return Math.round(simulation.converge())
}
