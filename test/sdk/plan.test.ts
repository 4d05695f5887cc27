import fc from 'fast-check'
import { expect, test } from 'vitest'
import { type Outcome, Plan } from '../../src/sdk/connection/plan.ts'

/** Runs a plan against simulated nodes. Returns the requests with their nodes and times. */
function play(
  nodes: readonly string[],
  behaviour: (node: string, what: string, nowMs: number) => Outcome,
  forMs: number,
) {
  const plan = new Plan({ nodes, pollMs: 30_000, random: () => 0.5 })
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

test('after an outage behind a load balancer, a client follows again within its length and three seconds', () => {
  const outages = fc.record({ shortStreams: fc.nat(4), lengthMs: fc.oneof(fc.nat(3), fc.nat(20_000)) })
  fc.assert(
    fc.property(outages, ({ shortStreams, lengthMs }) => {
      let streams = 0
      let endMs: number | undefined
      const balancer = (_node: string, what: string, nowMs: number): Outcome => {
        if (what === 'follow' && streams++ < shortStreams) return { what: 'ended', livedMs: 3_000 }
        if (what === 'follow') endMs ??= nowMs + lengthMs
        // These are the outcomes of the status 502.
        if (nowMs <= (endMs ?? -1)) return { what: what === 'follow' ? 'blocked' : 'unreadable' }
        return what === 'load' ? { what: 'loaded' } : { what: 'ended', livedMs: 600_000 }
      }
      const last = play(['balancer'], balancer, 300_000).at(-1)
      expect(last?.what).toBe('follow')
      expect(last?.atMs).toBeLessThan((endMs ?? 0) + lengthMs + 3_000)
    }),
  )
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

test('a client continues at a near node, and in another region if its own is lost', () => {
  for (const drawn of [0, 0.3, 0.6, 0.9]) {
    const plan = new Plan({ nodes: ['eu-1'], pollMs: 30_000, random: () => drawn })
    const regionOf = (step: ReturnType<Plan['next']>) => (step.do === 'wait' ? 'none' : step.node.slice(0, 2))
    plan.start(0)
    plan.learn(['eu-2', 'eu-3', 'eu-4', 'eu-5', 'us-1', 'us-2'], ['us-1', 'us-2'])
    plan.next({ what: 'ended', livedMs: 60_000 }, 60_000)
    const tried = (['waited', 'failed', 'failed'] as const).map((what) => regionOf(plan.next({ what }, 61_000)))
    expect(tried).toEqual(['eu', 'eu', 'us'])
    // The distant node calls the client's region distant. The client returns there with its next stream.
    plan.learn(['us-1', 'us-2', 'eu-1'], ['eu-1'])
    plan.next({ what: 'ended', livedMs: 600_000 }, 700_000)
    expect(regionOf(plan.next({ what: 'waited' }, 701_000))).toBe('eu')
  }
})
