import { spread, tenth } from '../../bench/support/report.ts'
import type { Address } from '../../src/replica/ports.ts'
import { propagate } from './propagation.ts'
import { Simulation } from './simulation.ts'

const regions = 3
/** The latency of long links varies by this fraction. */
export const longLinkJitter = 0.05
const quietMs = 20_000

/** Neighboring addresses are in different regions. */
export function regionOf(address: Address): number {
  return Number(address.split(/[.:]/)[3]) % regions
}

/** Returns a latency of 1 ms within a region, and of `apartMs` between regions. */
export function hopsBetweenRegions(apartMs: number): (from: Address, to: Address) => number {
  return (from, to) => (regionOf(from) === regionOf(to) ? 1 : apartMs)
}

export interface RegionsOptions {
  readonly seed: number
  readonly nodes: number
  /** The latency between regions in one direction. */
  readonly apartMs: number
  readonly lossRate: number
  readonly writes: number
}

/** Measures the time and the datagrams between regions that writes take, without those of an idle mesh. */
export function measureRegions({ seed, nodes, apartMs, lossRate, writes }: RegionsOptions) {
  let crossings = 0
  const hops = hopsBetweenRegions(apartMs)
  function hopMs(from: Address, to: Address): number {
    if (regionOf(from) !== regionOf(to)) crossings++
    return hops(from, to)
  }
  const simulation = new Simulation({ seed, nodes, hopMs })
  Object.assign(simulation.network.faults, { jitter: longLinkJitter, lossRate })
  // `swim.test.ts` checks that the membership finds these regions.
  for (const node of simulation.nodes) {
    const others = simulation.nodes.filter(({ address }) => regionOf(address) !== regionOf(node.address))
    const distant = new Map(
      others.map(({ address }) => [address, { region: `${regionOf(address)}`, roundTripMs: 2 * apartMs }]),
    )
    node.running.onRegions(node.now(), { own: `${regionOf(node.address)}`, distant })
  }
  simulation.run(5_000)
  crossings = 0
  simulation.run(quietMs)
  const [quietPerMs, startedMs] = [crossings / quietMs, simulation.queue.nowMs]
  crossings = 0
  const visibleMs = spread(propagate(simulation, writes, 10 * apartMs))
  const crossingsPerWrite = tenth((crossings - quietPerMs * (simulation.queue.nowMs - startedMs)) / writes)
  return { nodes, regions, apartMs, lossRate, visibleMs, crossingsPerWrite }
}
