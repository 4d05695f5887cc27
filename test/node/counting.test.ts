import { pino } from 'pino'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Now } from '../../src/base/clock.ts'
import type { RegisterChange } from '../../src/base/register.ts'
import { type CounterSource, parseCounterKey, type RunId } from '../../src/counters/counter-register.ts'
import type { RegisterRecord } from '../../src/crdt/register.ts'
import { makeStamp, noStamp } from '../../src/crdt/stamp.ts'
import { Counting } from '../../src/node/counting.ts'
import type { Collection } from '../../src/replica/ports.ts'

/** Counts of a node whose collection is a map. */
async function startCounting() {
  // Ids need the real `process.hrtime`.
  vi.useFakeTimers({ toFake: ['Date', 'setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  const held = new Map<string, RegisterRecord>()
  let stamps = 0
  const take = (changes: readonly RegisterChange[], local: boolean) => {
    for (const { key, value } of changes)
      held.set(key, { key, value, seen: noStamp, stamp: makeStamp(++stamps, 0, '0'.repeat(16)) })
    counting.effects.emit({ type: 'changed', keys: changes.map(({ key }) => key), local })
  }
  const usage = {
    start: () => undefined,
    peers: () => [],
    records: () => held.values(),
    get: (key: string) => held.get(key),
    publish: (_: Now, changes: readonly RegisterChange[]) => take(changes, true),
  }
  const counting = new Counting({
    config: { dataDir: '', cluster: '', renameMesh: false, usageBytesPerSecond: 2_048, usageInMemory: true },
    thread: null,
    nodeId: '0123456789abcdef',
    now: () => ({ monotonicMs: Date.now(), wallMs: Date.now() }),
    logger: pino({ level: 'silent' }),
    usage: () => usage as unknown as Collection,
  })
  const runs: RunId[] = [counting.newRun()]
  const source: CounterSource = {
    flush: () => [{ key: `test|${runs.at(-1)}|`, value: Uint8Array.of(runs.length) }],
    changeRun: (run) => void runs.push(run),
  }
  counting.add(source)
  await counting.start()
  return { counting, runs, receive: (change: RegisterChange) => take([change], false) }
}

test('a process continues in a new run when a copy of it writes to its registers', async () => {
  const { counting, runs, receive } = await startCounting()
  const [first] = runs
  receive({ key: `test|${first}|`, value: Uint8Array.of(7) })
  expect(runs).toHaveLength(2)
  expect(runs[1]).not.toBe(first)
  // The copy still writes to the earlier run, which is its own now.
  receive({ key: `test|${first}|`, value: Uint8Array.of(8) })
  expect(runs).toHaveLength(2)
  const cell = { namespace: 'default', environment: 'default', flag: 'f', variation: 'on', reason: 'STATIC' }
  counting.evaluations.add(cell, 1)
  const changes = counting.evaluations.flush({ monotonicMs: Date.now(), wallMs: Date.now() }, false)
  expect(new Set(changes.map(({ key }) => parseCounterKey(key).run))).toEqual(new Set([runs[1]]))
})

test('registers of other nodes, and those that another node empties, do not change the run', async () => {
  const { runs, receive } = await startCounting()
  receive({ key: 'test|0123456700000000|', value: Uint8Array.of(7) })
  receive({ key: `test|${runs[0]}|`, value: new Uint8Array() })
  receive({ key: `test|${runs[0]}|`, value: null })
  vi.advanceTimersByTime(60_000)
  expect(runs).toHaveLength(1)
})
