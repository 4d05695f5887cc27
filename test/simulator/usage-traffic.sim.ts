import { expect, test } from 'vitest'
import { randomHex, randomInteger } from '../../src/base/random.ts'
import { EvaluationCounter } from '../../src/counters/evaluations/evaluation-counter.ts'
import { Flush } from '../../src/counters/flush.ts'
import type { SimNode } from './sim-node.ts'
import { Simulation } from './simulation.ts'

const [nodes, flags, budget, minuteMs] = [32, 1_000, 2_048, 60_000]
const cell = { namespace: 'default', environment: 'default', variation: 'on', reason: 'TARGETING_MATCH' }

const usageOf = (node: SimNode) => node.running.collection('usage')

/** Makes every node evaluate every flag continuously and report the counts within its budget. */
function startCounting(simulation: Simulation): void {
  for (const node of simulation.nodes) {
    const newRun = () => randomHex(simulation.random, 8)
    const counter = new EvaluationCounter(newRun, node.now().wallMs, () => nodes)
    counter.feedFrom(function* (_, take) {
      for (let i = 0; i < flags; i++)
        yield take({ ...cell, flag: `some-flag-of-a-team-${i}` }, 1 + randomInteger(simulation.random, 200))
    })
    const flush = new Flush({ collection: usageOf(node), bytesPerSecond: budget, newRun })
    flush.add(counter)
    const next = (afterMs: number) =>
      simulation.queue.after(afterMs, () => {
        next(flush.run(node.now()))
      })
    next(randomInteger(simulation.random, minuteMs))
  }
}

function bytesSent(simulation: Simulation): number {
  const names = ['packet_bytes_sent', 'frame_bytes_sent']
  return simulation.nodes
    .flatMap((node) => names.map((name) => usageOf(node).counters()[name] ?? 0))
    .reduce((sum, one) => sum + one, 0)
}

test('32 nodes that count 1,000 flags all the time spend less than 4 KB/s each on telling, and agree within two flushes', () => {
  const simulation = new Simulation({ seed: 1, nodes, node: { hasUsage: true } })
  startCounting(simulation)
  simulation.run(5 * minuteMs)
  const before = bytesSent(simulation)
  let [differMs, longestMs] = [0, 0]
  for (let seconds = 0; seconds < 20 * 60; seconds++) {
    simulation.run(1_000)
    const roots = new Set(simulation.nodes.map((node) => usageOf(node).root()))
    differMs = roots.size === 1 ? 0 : differMs + 1_000
    longestMs = Math.max(longestMs, differMs)
  }
  const perSecond = (bytesSent(simulation) - before) / nodes / (20 * 60)
  process.stdout.write(`${Math.round(perSecond)} bytes/s a node; nodes differ for ${longestMs} ms at most\n`)
  expect(perSecond).toBeLessThan(4_096)
  expect(longestMs).toBeLessThan(2 * minuteMs)
})
