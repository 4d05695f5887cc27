import { expect, test } from 'vitest'
import { type Outcome, Plan } from '../../src/sdk/connection/plan.ts'

/** Runs a plan against simulated nodes. Returns the requests with their nodes and times. */
function play(
  nodes: readonly string[],
  behaviour: (node: string, what: string, nowMs: number) => Outcome,
  forMs: number,
) {
  const plan = new Plan({ nodes, pollMs: 30_000, hasRuleset: false, random: () => 0.5 })
  const asked: { atMs: number; what: string; node: string }[] = []
  let nowMs = 0
  for (let step = plan.start(nowMs); nowMs < forMs; ) {
    if (step.do === 'wait') {
      nowMs += step.ms
      step = plan.next({ what: 'waited' }, nowMs)
      continue
    }
    asked.push({ atMs: nowMs, what: step.do, node: step.node })
    const outcome = behaviour(step.node, step.do, nowMs)
    nowMs += outcome.what === 'ended' ? outcome.livedMs : 1
    step = plan.next(outcome, nowMs)
  }
  return asked
}

test('a node that was away for a moment is followed as soon as it answers again', () => {
  const asked = play(
    ['a'],
    (_node, what, nowMs) => {
      if (nowMs < 100) return { what: 'failed' }
      return what === 'load' ? { what: 'loaded' } : { what: 'ended', livedMs: 60_000 }
    },
    10_000,
  )
  expect(asked.find(({ what }) => what === 'follow')?.atMs).toBeLessThan(1_000)
})

test('where no stream comes through, the ruleset is asked for at each interval, and the stream ever less', () => {
  const asked = play(['a'], (_node, what) => (what === 'load' ? { what: 'loaded' } : { what: 'blocked' }), 10 * 60_000)
  const tries = asked.filter(({ what }) => what === 'follow').map(({ atMs }) => atMs)
  expect(tries[1]).toBeLessThan(15_000)
  expect(tries.length).toBeLessThan(8)
  expect(asked.filter(({ what }) => what === 'load').length).toBeGreaterThan(20)
  expect(asked.length).toBeLessThan(50)
})

test('a rejected key is tried ever less', () => {
  const asked = play(['a', 'b', 'c'], () => ({ what: 'refused' }), 60 * 60_000)
  expect(asked.length).toBeLessThan(25)
})

test('a node that asks for time gets it, while there are others', () => {
  const busy: Outcome = { what: 'failed', retryAfterMs: 60_000 }
  const lives = (what: string): Outcome => (what === 'load' ? { what: 'loaded' } : { what: 'ended', livedMs: 10_000 })
  const asked = play(['a', 'b'], (node, what) => (node === 'b' ? busy : lives(what)), 50_000)
  expect(asked.filter(({ node }) => node === 'b').length).toBe(1)
  expect(asked.filter(({ node }) => node === 'a').length).toBeGreaterThan(2)
})

test('clients of a mesh whose nodes are restarted one after the other are soon followers again, each time', () => {
  const asked = play(
    ['a', 'b', 'c', 'd', 'e'],
    (_node, what, nowMs) => {
      if (what === 'load') return { what: 'loaded' }
      return { what: 'ended', livedMs: nowMs < 20_000 ? 4_000 : 600_000 }
    },
    30_000,
  )
  const follows = asked.filter(({ what }) => what === 'follow').map(({ atMs }) => atMs)
  const gapsMs = follows.slice(1).map((atMs, i) => atMs - (follows[i] as number) - 4_000)
  expect(gapsMs.length).toBeGreaterThan(3)
  expect(Math.max(...gapsMs)).toBeLessThan(3_000)
})
