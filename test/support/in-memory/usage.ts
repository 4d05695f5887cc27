import type { Cell } from '../../../src/counters/evaluations/cells.ts'
import { EvaluationCounter } from '../../../src/counters/evaluations/evaluation-counter.ts'
import type { RegisterRecord } from '../../../src/crdt/register.ts'
import { makeStamp, noStamp } from '../../../src/crdt/stamp.ts'

/** Creates the usage counters of a node without a mesh. They never flush, and reads include what is buffered. */
export function createMemoryUsage(records: ReadonlyMap<string, RegisterRecord> = new Map()) {
  let runs = 0
  const evaluations = new EvaluationCounter(() => (++runs).toString(16).padStart(16, '0'), Date.now())
  return { evaluations, counters: { get: (key: string) => records.get(key), records: () => records.values() } }
}

export type MemoryUsage = ReturnType<typeof createMemoryUsage>

const dayMs = 86_400_000

/** Returns the registers of another node that counted evaluations at these times. */
export function countedElsewhere(counts: readonly { readonly agoMs: number; readonly cell: Partial<Cell> }[]) {
  const records = new Map<string, RegisterRecord>()
  const nowMs = Date.now()
  const counter = new EvaluationCounter(() => 'ffffffff00000001', nowMs - 89 * dayMs)
  for (const { agoMs, cell } of counts) {
    const wallMs = nowMs - agoMs
    counter.flush({ monotonicMs: wallMs, wallMs }, false)
    const complete = { namespace: 'default', environment: 'default', flag: 'f', variation: 'on', reason: 'STATIC' }
    counter.add({ ...complete, ...cell }, 10)
    for (const { key, value } of counter.flush({ monotonicMs: wallMs, wallMs }, false))
      records.set(key, { key, value, seen: noStamp, stamp: makeStamp(wallMs, 0, '0'.repeat(16)) })
  }
  return records
}
