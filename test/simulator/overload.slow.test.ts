// @module-tag heavy
import { expect, test } from 'vitest'
import { trafficShares } from '../../src/mesh/membership/traffic-budget.ts'
import { runOverload, timeToAgree } from './overload.ts'
import { type SwimMachine, SwimSimulation } from './swim-simulation.ts'

function joined(seed: number, nodes: number): SwimSimulation {
  const simulation = new SwimSimulation({ seed, nodes })
  simulation.runUntil('all see all', () => simulation.isAgreed())
  simulation.run(10_000)
  return simulation
}

test('nodes that start together on overloaded processors declare no death, and form a mesh when the load falls', () => {
  const slowness = { during: 400, after: 50 }
  const report = runOverload({ seed: 1, nodes: 50, slowness, overloadMs: 30_000, deadlineMs: 30_000 })
  expect(report.deaths).toBe(0)
  expect(report.recoveredMs).not.toBeNull()
})

test('members see each other again soon after half of them were paused', () => {
  const simulation = joined(1, 40)
  simulation.slowDown(10)
  for (const { processor } of simulation.machines.slice(20)) processor.pause(15_000)
  simulation.run(15_000)
  expect(simulation.deaths()).toBeGreaterThan(0)
  expect(timeToAgree(simulation, 5_000)).not.toBeNull()
  const resumed = simulation.machines.slice(20).flatMap(({ life }) => life?.events ?? [])
  expect(resumed.filter(({ type }) => type === 'down')).toEqual([])
})

test('the traffic of members stays within its budget at any packet loss', () => {
  const budget = Object.values(trafficShares).reduce((sum, { perSecond }) => sum + perSecond, 0)
  for (const lossRate of [0.3, 0.6, 0.9]) {
    const simulation = joined(1, 40)
    const { counters, faults } = simulation.network
    const before = counters.packets
    faults.lossRate = lossRate
    simulation.run(30_000)
    expect((counters.packets - before) / 30 / 40).toBeLessThan(budget)
  }
})

test('a suspicion ends earlier if other members confirm it', () => {
  const [confirmed = 0, unconfirmed = 0] = [10, 1].map((cutOff) => {
    const simulation = joined(1, 10)
    const [victim, observer] = simulation.machines as [SwimMachine, SwimMachine]
    if (cutOff === 10) simulation.crash(victim)
    else {
      // Only the observer suspects, and none of its peers can report or confirm anything.
      for (const other of simulation.machines) simulation.cut(other, observer)
    }
    const hasDeath = () => observer.life?.events.some(({ type }) => type === 'down') === true
    return simulation.runUntil('a death', hasDeath)
  })
  expect(confirmed).toBeLessThan(7_000)
  expect(unconfirmed).toBeGreaterThan(confirmed)
})
