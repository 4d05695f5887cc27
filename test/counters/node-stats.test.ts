import { expect, test } from 'vitest'
import { featureLevel } from '../../src/base/feature-level.ts'
import { NodeStatsTable, type Work } from '../../src/counters/node-stats.ts'
import type { RegisterRecord } from '../../src/crdt/register.ts'
import { noStamp, type Stamp } from '../../src/crdt/stamp.ts'

const node = '0123456789abcdef'
const runOf = (start: string) => node.slice(0, 8) + start

/**
 * Creates a node whose work the test controls. `tellAfter` returns the registers that it publishes after some seconds.
 */
function working(run: string, version = '1.0.0') {
  const work = { cpuMs: 0, memoryBytes: 90e6, evaluations: 0 } satisfies Work
  const nodeStats = new NodeStatsTable({ run, version, publicUrl: null, work: () => work })
  let stamps = 0
  const tellAfter = (seconds: number): RegisterRecord[] =>
    nodeStats
      .flush({ monotonicMs: seconds * 1_000, wallMs: 0 })
      .map((change) => ({ ...change, stamp: `${run.slice(8)}${++stamps}` as Stamp, seen: noStamp }))
  return { work, nodeStats, tellAfter }
}

test('a node publishes its version immediately, its load soon, and then only relevant changes', () => {
  const { work, nodeStats, tellAfter } = working(runOf('00000001'))
  const other = new NodeStatsTable({
    run: 'ffffffff00000001',
    version: '1.0.0',
    publicUrl: 'https://flags.example.org',
    work: () => work,
  })
  for (const record of tellAfter(0)) other.take(record)
  expect(other.of(node)).toEqual({ version: '1.0.0', featureLevel, load: null, publicUrl: null })
  expect(tellAfter(5)).toEqual([])

  Object.assign(work, { cpuMs: 5_000, evaluations: 2_000 })
  for (const record of tellAfter(10)) other.take(record)
  const load = { cpuPercent: 50, memoryMb: 90, evaluationsPerSecond: 200 }
  expect(other.of(node)).toEqual({ version: '1.0.0', featureLevel, load, publicUrl: null })
  expect(nodeStats.own.load).toEqual(load)

  Object.assign(work, { cpuMs: 5_000 + 31_000, evaluations: 2_000 + 12_100 })
  expect(tellAfter(40)).toEqual([])
  expect(tellAfter(71)).toEqual([])
  // The node is idle from here on, which changes its load.
  expect(tellAfter(132)).toHaveLength(1)
  expect(tellAfter(200)).toEqual([])
})

test('nodes that started together tell their load at different times, from the second time on', () => {
  const toldAt = (id: string) => {
    const { work, tellAfter } = working(`${id}00000001`)
    return Array.from({ length: 300 }, (_, second) => second).filter((second) => {
      work.memoryBytes *= 1.1
      return tellAfter(second).length > 0
    })
  }
  expect(toldAt('00000000')).toEqual([0, 10, 70, 130, 190, 250])
  expect(toldAt('80000000')).toEqual([0, 10, 100, 160, 220, 280])
})

test('after a restart, the data of the new process is valid, in any order of arrival', () => {
  const [before, after] = [working(runOf('00000001'), '1.0.0'), working(runOf('00000002'), '1.1.0')]
  const records = [...before.tellAfter(0), ...after.tellAfter(0)]
  for (const order of [records, records.toReversed()]) {
    const other = new NodeStatsTable({
      run: 'ffffffff00000001',
      version: '1.0.0',
      publicUrl: 'https://flags.example.org',
      work: () => before.work,
    })
    for (const record of order) other.take(record)
    expect(other.of(node)?.version).toBe('1.1.0')
  }
})

test('data of a newer release is read as far as possible', () => {
  const { nodeStats } = working('ffffffff00000001')
  const take = (value: unknown) =>
    nodeStats.take({
      key: `vitals|${runOf('00000001')}|`,
      stamp: '1' as Stamp,
      seen: noStamp,
      value: Buffer.from(JSON.stringify(value)),
    })
  for (const senseless of [null, [], 7, { version: 7 }]) take(senseless)
  expect(nodeStats.of(node)).toBeUndefined()
  take({ version: '2.0.0', load: { cpuPercent: '7' } })
  expect(nodeStats.of(node)).toEqual({ version: '2.0.0', featureLevel: 0, load: null, publicUrl: null })
})
