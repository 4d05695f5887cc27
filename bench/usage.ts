import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { unit } from '../src/base/random.ts'
import { CellNumbers, clientReason } from '../src/counters/evaluations/cells.ts'
import { EvaluationCounter } from '../src/counters/evaluations/evaluation-counter.ts'
import { encodeSlice, type Level, levels, sliceKey } from '../src/counters/evaluations/slice.ts'
import { usageCollection, usageName } from '../src/counters/usage-collection.ts'
import type { RegisterRecord } from '../src/crdt/register.ts'
import { RegisterMap } from '../src/crdt/register-map.ts'
import { makeStamp, noStamp } from '../src/crdt/stamp.ts'
import type { Comparison } from '../src/features/experiments/model/comparison.ts'
import { servedMax } from '../src/features/experiments/model/comparison-sample.ts'
import { Samples } from '../src/features/experiments/model/samples.ts'
import { subjectHash } from '../src/features/experiments/model/subject-hash.ts'
import { allUsage } from '../src/features/usage/model/all-usage.ts'
import { flagUsage } from '../src/features/usage/model/flag-usage.ts'
import { Usage } from '../src/features/usage/model/usage.ts'
import { createEvaluationMeter } from '../src/http/metering/evaluation-meter.ts'
import { secrets, systemRandom } from '../src/node/crypto.ts'
import { noNotes } from '../src/replica/ports.ts'
import { createReplica } from '../src/replica/replica.ts'
import { createMemoryCatalog } from '../test/support/in-memory/catalog.ts'
import { machine, publish } from './support/report.ts'

/**
 * Measures the cost of usage counts on a node: the memory for the counts of 32 nodes over 90 days and for 50
 * experiments, the processor time to read them, and the time to count one evaluation. There are 1,000 flags, each
 * evaluated twice a second on each node. Every second flag serves two variations. `node bench/usage.ts`
 */

const [nodes, flags, experiments] = [32, 1_000, 50]
const goals = { memoryMb: 60, countNs: 300 }
const [secondMs, clientsToldEvery] = [1_000, 6]

setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc') as () => void
const wallMs = Date.now()
const now = { monotonicMs: performance.now(), wallMs }
const random = systemRandom()

/** Generates the registers of one node that has counted for 90 days. */
function* recordsOf(run: string): Generator<RegisterRecord> {
  const cells = new CellNumbers(run, () => ({ counts: 20_000, marks: 0 }))
  const [evaluated, clients]: [number[], number[]] = [[], []]
  const cellOf = (i: number) => ({
    namespace: 'default',
    environment: 'default',
    flag: `some-flag-of-a-team-${i}`,
    variation: 'on',
    reason: 'SPLIT',
  })
  for (let i = 0; i < flags; i++) {
    evaluated.push(cells.of(cellOf(i)))
    if (i % 2 === 0) evaluated.push(cells.of({ ...cellOf(i), variation: 'off' }))
  }
  for (let i = 0; i < flags; i++) clients.push(cells.of({ ...cellOf(i), variation: 'okhttp', reason: clientReason }))
  const record = (key: string, value: Uint8Array | null, atMs: number) =>
    ({ key, value, stamp: makeStamp(atMs, 0, run), seen: noStamp }) satisfies RegisterRecord
  for (const { key, value } of cells.flush(0)) yield record(key, value, wallMs)
  for (const level of levels) {
    for (let ago = 0; ago < level.keptMs / level.ms; ago++) {
      const fromMs = (Math.floor(wallMs / level.ms) - ago) * level.ms
      const counts = new Map(evaluated.map((cell) => [cell, countIn(level)]))
      if (level.kind === 'day' || (level.kind === 'hour' && ago % clientsToldEvery === 0))
        for (const cell of clients) counts.set(cell, 1)
      yield record(sliceKey(level, run, fromMs), encodeSlice({ fromMs, untilMs: fromMs + level.ms, counts }), fromMs)
    }
  }
}

function countIn(level: Level): number {
  return 1 + Math.floor((4 * unit(random) * level.ms) / secondMs)
}

/**
 * Creates experiments with more subjects than their samples store, as on a node that has received all events. Every
 * tenth subject has the event.
 */
function fullExperiments(registers: RegisterMap): Samples {
  const run = '00000000ffffffff'
  const samples = new Samples({ run, read: (key) => registers.get(key)?.value })
  const ranges = [5_000, 10_000].map((end, variation) => ({ variation, end, endAfter: end }))
  const stratum = { bucketing: 1, ranges, from: 0, to: 0, part: 0 }
  const event = { place: 0, value: undefined, windowSeconds: Number.POSITIVE_INFINITY }
  for (let index = 0; index < experiments; index++) {
    const id = index.toString(16).padStart(16, '0')
    const comparison: Comparison = {
      kind: 'experiment',
      id,
      variations: ['on', 'off'],
      events: [{ name: 'purchase', kind: 'conversion', better: 'up' }],
    }
    for (let subject = 0; subject < servedMax; subject++) {
      const hash = subjectHash(secrets.sha256(`${id}\n${subject}`))
      const variation = subject % 2
      const served = { comparison, stratum, variation, hash, bucket: variation * 5_000 }
      samples.expose(served, wallMs)
      if (subject % 10 < 1) samples.track(served, event, wallMs)
    }
    for (const { key, value } of samples.flush(now)) {
      registers.merge({ key, value, stamp: makeStamp(wallMs, 0, run), seen: noStamp })
      samples.take(key, value)
    }
  }
  return samples
}

function* allRecords(): Generator<RegisterRecord> {
  for (let node = 0; node < nodes; node++) yield* recordsOf(node.toString(16).padStart(16, '0'))
}

function memoryMb(): number {
  // The second collection frees the contents of buffers.
  for (let times = 0; times < 2; times++) collectGarbage()
  const { heapUsed, external } = process.memoryUsage()
  return (heapUsed + external) / 1e6
}

/** Returns the processor time in milliseconds. */
function cpuMsOf(work: () => void): number {
  const before = process.cpuUsage()
  work()
  const { user, system } = process.cpuUsage(before)
  return Math.round((user + system) / 1_000)
}

const quiet = { append: () => {}, forget: () => {}, emit: () => {} }
const silent = { sendPacket: () => {}, sendBulk: () => {}, isSending: () => false, setTimer: () => {} }
const before = memoryMb()
const collections = [usageCollection(quiet)] as const
const replica = createReplica({ self: '10.0.0.1:7946', id: '00000000000000aa', random, effects: silent, collections })
replica.start(now, { records: allRecords(), notes: noNotes })
const collection = replica.collection(usageName)
const heldMb = memoryMb() - before

const beforeExperiments = memoryMb()
const registers = new RegisterMap()
const samples = fullExperiments(registers)
const experimentsMb = memoryMb() - beforeExperiments

const usage = new Usage(collection, new EvaluationCounter(() => 'ffffffffffffffff', wallMs))
const flag = { namespace: 'default', flag: 'some-flag-of-a-team-7', fromMs: 0, toMs: wallMs, by: 'hour' } as const
const readFlagMs = cpuMsOf(() => [...flagUsage(usage, now, flag)])
const readAllMs = cpuMsOf(() => [...allUsage(usage, now, { fromMs: 0, hours: 24, wants: () => true })])
const readStaleMs = cpuMsOf(() => [...allUsage(usage, now, { fromMs: 0, hours: 0, wants: () => true })])

const { catalog } = createMemoryCatalog()
await catalog.flags.create('default', { key: 'f', enabled: true }, { actor: { id: '', name: '', from: '' } })
const compiled = catalog.ruleset.find('default', 'default', 'f')
const meter = createEvaluationMeter({ outcomes: { served: () => {} }, exists: () => true })
const evaluation = compiled?.evaluate({}, wallMs)
const counted = 10_000_000
const asking = { context: {}, nowMs: wallMs, userAgent: 'okhttp/4.12.0' }
const countingMs = cpuMsOf(() => {
  if (compiled && evaluation) for (let i = 0; i < counted; i++) meter.count(compiled, evaluation, asking)
})
const countNs = Math.round((countingMs * 1e6) / counted)

const result = {
  registers: collection.size().values,
  memoryMb: Math.round(heldMb),
  experimentsMb: Math.round(experimentsMb),
  countNs,
  readFlagMs,
  readAllMs,
  readStaleMs,
}
publish('usage', { nodes, flags, experiments, dropped: samples.counters.dropped, goals, ...result })
console.log(
  `${result.memoryMb} MB of counts, ${result.experimentsMb} MB of experiments, ${countNs} ns to count an evaluation; ${machine()}`,
)
if (heldMb + experimentsMb > goals.memoryMb || countNs > goals.countNs) process.exitCode = 1
