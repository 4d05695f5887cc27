import { expect, test } from 'vitest'
import { runAtOnce } from '../../../src/base/pauses/steps.ts'
import { stampToWallMs } from '../../../src/base/register.ts'
import type { DueChange } from '../../../src/catalog/model/schedule.ts'
import { RulesetUpdater } from '../../../src/catalog/visibility/ruleset-updater.ts'
import { parseFlag } from '../../../src/evaluation/compile/check/parse.ts'
import { createRuleset, type RegisterValue } from '../../../src/evaluation/ruleset/ruleset.ts'
import { created, stamp } from '../../evaluation/testbed.ts'

const startMs = stampToWallMs(stamp(0))
const minuteMs = 60_000
const at = (minute: number) => new Date(startMs + minute * minuteMs).toISOString()

/** Returns the registers of a flag with these settings, written at a minute. */
function written(minute: number, key: string, more: object): RegisterValue[] {
  return created(parseFlag('default', { key, enabled: false, ...more }), stamp(minute * minuteMs))
}
const turnedOnAt = (minute: number) => ({ switchSchedule: [{ at: at(minute), enabled: true }] })

/**
 * A node with these registers on disk. Its timers fire only in `wake`. Lists the reported changes as `KEY MINUTE`.
 */
function createNode(stored: readonly RegisterValue[] = []) {
  let timer = { ms: Number.POSITIVE_INFINITY, fire: () => {} }
  const registers = new Map(stored.map((value) => [value.key, value]))
  let nowMs = startMs
  const feed = new RulesetUpdater({
    collection: { getLazy: (key) => registers.get(key) as never, root: () => `${registers.size}` },
    ruleset: createRuleset(),
    yieldEvery: async (steps) => runAtOnce(steps),
    now: () => ({ monotonicMs: nowMs - startMs, wallMs: nowMs }),
    delay: (ms) =>
      new Promise((fire) => {
        timer = { ms, fire }
      }),
  })
  const received = { clients: [] as string[], webhooks: [] as string[] }
  const textOf = ({ resource, atMs }: DueChange) => `${resource.key} ${(atMs - startMs) / minuteMs}`
  feed.changes.add(({ elapsed = [] }) => received.clients.push(...elapsed.map(textOf)))
  feed.scheduled.add((changes) => received.webhooks.push(...changes.map(textOf)))
  return {
    received,
    async start(minute: number) {
      nowMs = startMs + minute * minuteMs
      feed.load([...registers.keys()])
      await feed.compileAhead()
    },
    /** Sets the clock, and lets the timer fire. Returns its duration. */
    wake(minute: number) {
      nowMs = startMs + minute * minuteMs
      timer.fire()
      return timer.ms
    },
    receive(minute: number, values: readonly RegisterValue[]) {
      nowMs = startMs + minute * minuteMs
      for (const value of values) registers.set(value.key, value)
      feed.takeRemote(values.map(({ key }) => key))
    },
  }
}

test('a node that starts reports the scheduled changes since the last write, and to webhooks also earlier ones', async () => {
  const node = createNode([
    ...written(1, 'before-the-last-write', turnedOnAt(2)),
    ...written(3, 'while-off', turnedOnAt(5)),
    ...written(3, 'later', turnedOnAt(20)),
  ])
  await node.start(10)
  await expect.poll(() => node.received.webhooks).toEqual(['before-the-last-write 2', 'while-off 5'])
  expect(node.received.clients).toEqual(['while-off 5'])
})

test('a node reports a scheduled change whose time passed before the write arrived', async () => {
  const node = createNode()
  node.receive(9, written(1, 'sale', turnedOnAt(5)))
  await expect.poll(() => node.received).toEqual({ clients: ['sale 5'], webhooks: ['sale 5'] })
})

test('a write that replaces a schedule does not hide the change that its late timer has not reported', () => {
  const node = createNode()
  node.receive(2, written(1, 'sale', turnedOnAt(5)))
  node.receive(9, written(8, 'sale', {}))
  expect(node.received).toEqual({ clients: ['sale 5'], webhooks: ['sale 5'] })
})

test('a node that starts reports the weekly hours that began or ended meanwhile', async () => {
  const from = at(5).slice(11, 16)
  const during = { from, to: at(65).slice(11, 16) }
  const node = createNode(written(1, 'support', { rules: [{ if: { during }, serve: { variation: 'on' } }] }))
  await node.start(10)
  await expect.poll(() => node.received).toEqual({ clients: ['support 5'], webhooks: ['support 5'] })
})

test('a node notices within a minute that its clock was set, or that its machine was suspended', async () => {
  const node = createNode()
  node.receive(2, written(1, 'sale', turnedOnAt(600)))
  await expect.poll(() => node.wake(601)).toBe(minuteMs)
  await expect.poll(() => node.received.webhooks).toEqual(['sale 600'])
})
