import { expect, test } from 'vitest'
import { runSwimChaos, swimFaultNames } from './swim-chaos.ts'
import { type SwimMachine, SwimSimulation } from './swim-simulation.ts'

function joined(seed: number, nodes: number, slowNodes = 0): SwimSimulation {
  const simulation = new SwimSimulation({ seed, nodes, slowNodes })
  simulation.runUntil('all see all', () => simulation.isAgreed())
  return simulation
}

test('all members see all within five seconds of their start, and one seed gives one run', () => {
  const runs = [1, 2].map(() => {
    const { queue, network } = joined(5, 16)
    return { tookMs: queue.nowMs, ...network.counters }
  })
  expect(runs[0]?.tookMs).toBeLessThan(5_000)
  expect(runs[1]).toEqual(runs[0])
})

test.each([0.1, 0.3])('of 32 members nobody who lives is declared dead in a minute at a loss of %d', (lossRate) => {
  const simulation = joined(1, 32)
  simulation.network.faults.lossRate = lossRate
  simulation.run(60_000)
  expect(simulation.network.counters.lost).toBeGreaterThan(500)
  const events = simulation.running.flatMap(({ life }) => life?.events ?? [])
  expect(events.filter(({ type }) => type === 'down')).toEqual([])
})

test('a crash is noticed by all of ten within seconds', () => {
  const simulation = joined(2, 10)
  const [victim] = simulation.machines
  if (victim === undefined) throw new Error('There are no machines.')
  simulation.crash(victim)
  expect(simulation.runUntil('all noticed', () => simulation.isAgreed())).toBeLessThan(10_000)
})

test.each([1, 2, 3])(
  'a mesh of three with %d nodes on slow networks declares only a crashed node dead',
  (slowNodes) => {
    const simulation = joined(1, 3, slowNodes)
    simulation.network.faults.lossRate = 0.1
    simulation.run(5 * 60_000)
    expect(simulation.running.flatMap(({ life }) => life?.events ?? []).filter(({ type }) => type === 'down')).toEqual(
      [],
    )
    simulation.network.faults.lossRate = 0
    simulation.crash(simulation.machines[0] as SwimMachine)
    expect(simulation.runUntil('all noticed', () => simulation.isAgreed())).toBeLessThan(16_000)
  },
)

test('three nodes on slow networks send less than half of the usual membership packets', () => {
  const [usual = 0, slow = 0] = [0, 3].map((slowNodes) => {
    const simulation = joined(1, 3, slowNodes)
    simulation.run(60_000)
    const before = simulation.network.counters.packets
    simulation.run(60_000)
    return simulation.network.counters.packets - before
  })
  expect(slow).toBeLessThan(usual / 2)
})

test('processes that stood still suspect anew instead of burying those who could not reach them', () => {
  const simulation = joined(3, 2)
  const [a, b] = simulation.machines as [SwimMachine, SwimMachine]
  simulation.partition([a], [b])
  simulation.runUntil('suspicion', () => simulation.seen(a, b) === 'suspect' && simulation.seen(b, a) === 'suspect')
  simulation.network.mendAll()
  simulation.queue.standStill(6_000)
  simulation.runUntil('trust', () => simulation.isAgreed())
  expect([a, b].flatMap(({ life }) => life?.events.map(({ type }) => type))).toEqual(['up', 'up'])
})

test('after crashes, departures, returns, loss, delays and cuts all hold exactly those who run for alive', () => {
  const struck = new Set<string>()
  for (let seed = 1; seed <= 10; seed++) {
    const report = runSwimChaos(seed, 4 + (seed % 8), 60_000)
    for (const name of report.struck.keys()) struck.add(name)
  }
  expect([...struck].sort()).toEqual([...swimFaultNames].sort())
})
