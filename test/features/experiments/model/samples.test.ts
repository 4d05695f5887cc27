import fc from 'fast-check'
import { expect, test } from 'vitest'
import { murmur32 } from '../../../../src/base/hashing/hash.ts'
import type { Comparison } from '../../../../src/features/experiments/model/comparison.ts'
import { ComparisonSample } from '../../../../src/features/experiments/model/comparison-sample.ts'
import { type Chunk, decodeChunk, encodeChunk } from '../../../../src/features/experiments/model/sample-chunk.ts'
import { Samples } from '../../../../src/features/experiments/model/samples.ts'
import type { Stratum } from '../../../../src/features/experiments/model/stratum.ts'
import { hashSubject } from '../../../../src/features/experiments/model/subject-hash.ts'
import { inputCount } from '../../../support/input-count.ts'
import { sha256 } from '../../../support/outcome-mesh.ts'

const comparison: Comparison = {
  kind: 'experiment',
  id: '0123456789abcdef',
  variations: ['on', 'off'],
  events: [
    { name: 'purchase', kind: 'count', better: 'up' },
    { name: 'signup', kind: 'conversion', better: 'up' },
  ],
}
const ranges = [5_000, 10_000].map((end, variation) => ({ variation, end, endAfter: end }))
const even: Stratum = { bucketing: 1, ranges, from: 0, to: 0, part: 0 }
const word = fc.nat(2 ** 32 - 1)
const bucket = fc.nat(9_999)
const hash = fc.bigInt({ min: 0n, max: 2n ** 40n - 1n }).map((number) => number.toString(16).padStart(10, '0'))
const entries = fc.oneof(
  fc.record({ set: fc.nat(2), hash, bucket, at: word }),
  fc.record({
    event: fc.nat(9),
    hash,
    revision: word,
    total: fc.double({ noNaN: true, noDefaultInfinity: true }),
    first: word,
    last: word,
  }),
)
const range = fc.record({ variation: fc.nat(15), end: fc.nat(10_000), endAfter: fc.nat(10_000) })
const chunks: fc.Arbitrary<Chunk> = fc.record({
  stratum: fc.record({
    bucketing: word,
    ranges: fc.array(range, { maxLength: 5 }),
    from: word,
    to: word,
    part: fc.nat(9),
  }),
  levels: fc.tuple(fc.nat(64), fc.nat(64), fc.nat(64)),
  entries: fc.array(entries, { maxLength: 30 }),
})

test('what a chunk says is read back', () => {
  fc.assert(
    fc.property(chunks, (chunk) => {
      expect(decodeChunk(encodeChunk(chunk))).toEqual(chunk)
    }),
  )
})

test('any other bytes are read as something or nothing, and never throw', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 80 }), fc.nat(80), chunks, (bytes, cut, chunk) => {
      decodeChunk(bytes)
      decodeChunk(Uint8Array.of(3, ...bytes))
      decodeChunk(encodeChunk(chunk).subarray(0, cut))
    }),
  )
})

interface Act {
  readonly node: number
  readonly user: number
  readonly track: boolean
  readonly flush: boolean
}
const acts: fc.Arbitrary<Act[]> = fc.array(
  fc.record({ node: fc.nat(2), user: fc.nat(40), track: fc.boolean(), flush: fc.boolean() }),
  { minLength: 1, maxLength: 120 },
)

function stateOf(samples: Samples) {
  const sample = samples.of(comparison)!
  const served = sample.served[0]!.inOrder()
  const totals = served.map(({ key }) => [...sample.listTotals(key)].reduce((sum, { total }) => sum + total, 0))
  return { served, converted: sample.converted.map((set) => set.inOrder()), totals }
}

test('the newest registers make all nodes equal, regardless of order, repetition and lost versions', () => {
  fc.assert(
    fc.property(acts, fc.infiniteStream(fc.nat()), (steps, order) => {
      const newest = new Map<string, Uint8Array>()
      const nodes = [0, 1, 2].map((node) => new Samples({ run: `run${node}`, read: (key) => newest.get(key) }))
      const published: [string, Uint8Array][] = []
      const tell = (node: Samples) => {
        for (const { key, value } of node.flush({ wallMs: 1_000_000 })) {
          newest.set(key, value as Uint8Array)
          published.push([key, value as Uint8Array])
        }
      }
      for (const [at, { node, user, track, flush }] of steps.entries()) {
        const hash = (BigInt(user + 1) * 0x9e3779b97f4a7c15n).toString(16).slice(-16, -6).padStart(10, '0')
        const served = { comparison, stratum: even, variation: user % 2, hash, bucket: (user % 2) * 5_000 + user }
        const samples = nodes[node]!
        samples.expose(served, 1_000_000 + at)
        const windowSeconds = Number.POSITIVE_INFINITY
        if (track) {
          samples.track(served, { place: 0, value: 1, windowSeconds }, 1_000_000 + at)
          samples.track(served, { place: 1, value: undefined, windowSeconds }, 1_000_000 + at)
        }
        if (flush) tell(samples)
      }
      for (const node of nodes) tell(node)
      const count = steps.filter(({ track }) => track).length
      for (const node of nodes) {
        const late = published.filter(() => order.next().value % 2 === 0)
        const all = [...late, ...[...newest].sort(() => (order.next().value % 2 === 0 ? 1 : -1)), ...late]
        for (const [key, value] of all) node.take(key, value)
      }
      const [first, ...others] = nodes.map(stateOf)
      for (const other of others) expect(other).toEqual(first)
      expect(first!.totals.reduce((sum, one) => sum + one, 0)).toBe(count)
    }),
    { numRuns: inputCount(60) },
  )
})

test('comparisons above the limit of variations are dropped and counted in a metric', () => {
  const samples = new Samples({ run: 'run0', read: () => undefined })
  for (let index = 0; index < 110; index++) {
    const one = { ...comparison, id: index.toString(16).padStart(16, '0') }
    samples.expose({ comparison: one, stratum: even, variation: 0, hash: '00000000aa', bucket: 0 }, 1_000)
    expect(samples.of(one) !== undefined).toBe(index < 100)
  }
  expect(samples.counters.dropped).toBe(10)
})

test('comparisons without users leave room for others', () => {
  const samples = new Samples({ run: 'run0', read: () => undefined })
  for (let index = 0; index < 110; index++)
    expect(samples.of({ ...comparison, id: index.toString(16).padStart(16, '0') })?.subjects).toBe(0)
  samples.expose({ comparison, stratum: even, variation: 0, hash: '00000000aa', bucket: 0 }, 1_000)
  expect(samples.of(comparison)?.subjects).toBe(1)
})

test('a node reads the registers of 0.1.0 and deletes them with the comparison', () => {
  const samples = new Samples({ run: 'run0', read: () => undefined })
  const served = { comparison, stratum: even, variation: 0, hash: '00000000aa', bucket: 0 }
  samples.expose(served, 1_000)
  const [register] = samples.flush({ wallMs: 1_000 })
  // The earlier version reads format 2 and takes the first part of the name for the comparison.
  expect(register!.value![0]).toBe(3)
  expect(register!.key).toMatch(new RegExp(`^sample\\|run0\\|${comparison.id}\\.[0-9a-f]+\\.0$`))
  const old = Uint8Array.of(2, 0, 2, 0x13, 0x88, 0, 0x13, 0x88, 0, 0, 0, 0, 0, 0, 0, 0xbb, 0, 0, 0, 1)
  samples.take(`sample|run1|${comparison.id}.9c8a7b6d.0`, old)
  expect(samples.of(comparison)!.served[0]!.size).toBe(2)
  // Data about subjects is deleted with the comparison, independent of the version that wrote it.
  samples.retain(new Set(), 0)
  expect(samples.retain(new Set(), 3_600_000)).toEqual([
    { key: `sample|run1|${comparison.id}.9c8a7b6d.0`, value: new Uint8Array() },
  ])
})

test('the loss of one evaluation in ten is found, also after most subjects have left the sample', () => {
  const sample = new ComparisonSample(comparison)
  const evidence: number[] = []
  for (let user = 0; user < 60_000; user++) {
    const bucket = murmur32(`bucket ${user}`) % 10_000
    const variation = bucket < 5_000 ? 0 : 1
    // Loses one evaluation in ten.
    if (variation === 0 && user % 10 === 0) continue
    const hash = hashSubject(sha256(`${user}`))
    sample.expose(even, { variation, hash, bucket }, user)
    if (user % 15_000 === 14_999) evidence.push(sample.ratioEvidence())
  }
  expect(sample.served[0]!.level).toBeGreaterThan(1)
  expect(Math.min(...evidence)).toBeGreaterThan(Math.log(1_000))
})

test('a process that changes its run keeps all published subjects, and counts none twice', () => {
  const registers = new Map<string, Uint8Array | null>()
  const samples = new Samples({ run: 'run0', read: (key) => registers.get(key) })
  const serve = (hash: string) => {
    const served = { comparison, stratum: even, variation: 0, hash, bucket: 0 }
    samples.expose(served, 1_000)
    samples.track(served, { place: 0, value: 1, windowSeconds: Number.POSITIVE_INFINITY }, 1_000)
    for (const { key, value } of samples.flush({ wallMs: 1_000 })) {
      registers.set(key, value)
      samples.take(key, value)
    }
  }
  serve('00000000aa')
  samples.changeRun('run1')
  serve('00000000aa')
  serve('00000000bb')
  expect(stateOf(samples).totals).toEqual([2, 1])
  const reader = new Samples({ run: 'run2', read: (key) => registers.get(key) })
  for (const [key, value] of registers) reader.take(key, value)
  expect(stateOf(reader)).toEqual(stateOf(samples))
})

test('a leap of the clock keeps the subjects of a comparison that the node has not published yet', () => {
  const samples = new Samples({ run: 'run0', read: () => undefined })
  const served = { comparison, stratum: even, variation: 0, hash: '00000000aa', bucket: 0 }
  samples.expose(served, 1_000)
  samples.track(served, { place: 0, value: 1, windowSeconds: Number.POSITIVE_INFINITY }, 1_000)
  samples.changeRun('run1')
  expect(stateOf(samples).totals).toEqual([1])
  expect(samples.flush({ wallMs: 1_000 })).toMatchObject([{ key: expect.stringContaining('run1') }])
})
