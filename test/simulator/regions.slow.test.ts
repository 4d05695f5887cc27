// @module-tag heavy
import { expect, test } from 'vitest'
import { hopsBetweenRegions, longLinkJitter, measureRegions, regionOf } from './regions.ts'
import { type SwimMachine, SwimSimulation } from './swim-simulation.ts'

test.each([
  { nodes: 9, crossingsMax: 16 },
  { nodes: 90, crossingsMax: 40 },
])(
  'a write reaches $nodes nodes in three regions with one crossing, and at most $crossingsMax datagrams',
  ({ nodes, crossingsMax }) => {
    const { visibleMs, crossingsPerWrite } = measureRegions({
      seed: 1,
      nodes,
      apartMs: 80,
      lossRate: 0.01,
      writes: 100,
    })
    expect(visibleMs.p99).toBeLessThan(1.2 * 80)
    expect(crossingsPerWrite).toBeLessThan(crossingsMax)
  },
)

function inRegions(nodes: number, roundTripMs: number): SwimSimulation {
  const hops = hopsBetweenRegions(roundTripMs / 2)
  // Each kind of datagram has its own prefix before the address.
  const plain = (address: string) => address.replace(/^\w+ /, '')
  const simulation = new SwimSimulation({ seed: 1, nodes, hopMs: (from, to) => hops(plain(from), plain(to)) })
  simulation.network.faults.jitter = longLinkJitter
  simulation.runUntil('all see all', () => simulation.isAgreed())
  return simulation
}

function knowsRegions({ address, life }: SwimMachine): boolean {
  const members = [{ address, region: life?.membership.region }, ...(life?.membership.members() ?? [])]
  const live = members.filter(({ region }) => region !== undefined)
  return live.every((a) => live.every((b) => (a.region === b.region) === (regionOf(a.address) === regionOf(b.address))))
}

test.each([9, 45])('%d members find their regions, also after the member with the lowest address has left', (nodes) => {
  const simulation = inRegions(nodes, 160)
  simulation.runUntil('all know the regions', () => simulation.running.every(knowsRegions), 30_000)
  simulation.leave(simulation.machines[0] as SwimMachine)
  simulation.run(120_000)
  expect(simulation.running.every(knowsRegions)).toBe(true)
  const [near, distant] = [4, 5].map((index) =>
    simulation.machines[1]?.life?.membership
      .members()
      .find(({ address }) => address === simulation.machines[index]?.address),
  )
  expect(near?.roundTripMs).toBeLessThan(3)
  expect(distant?.roundTripMs).toBeCloseTo(160, -1.5)
})

test.each([
  [2, 600],
  [9, 280],
  [9, 600],
  [45, 600],
])('%d members suspect none of them at round trips of %d ms', (nodes, roundTripMs) => {
  const simulation = inRegions(nodes, roundTripMs)
  simulation.run(60_000)
  // A member refutes each suspicion with a new incarnation.
  expect(new Set(simulation.running.map(({ life }) => life?.membership.self.incarnation))).toEqual(
    new Set([1_760_000_000]),
  )
})

test('busy members of one region stay near each other', () => {
  const simulation = new SwimSimulation({ seed: 1, nodes: 20, slowness: 200 })
  simulation.run(20_000)
  simulation.slowDown(1)
  simulation.run(40_000)
  const regions = simulation.running.flatMap(({ life }) => life?.membership.members().map(({ region }) => region) ?? [])
  expect(new Set(regions).size).toBe(1)
})
