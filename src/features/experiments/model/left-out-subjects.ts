import type { Now } from '../../../base/clock.ts'
import type { RegisterChange } from '../../../base/register.ts'
import { type CounterSource, counterKey, parseCounterKey, type RunId } from '../../../counters/counter-register.ts'
import { readJson, writeJson } from '../../../counters/json-value.ts'

/** Why a comparison does not count a subject. */
export type LeftOutCause =
  | 'address' // The subject came with a browser key, from an address that has reached its limit.
  | 'attributes' // The client omitted attributes of its context, without which the node cannot tell its rollout.
  | `unmatched ${string}` // The subject had a guard's event, but has not evaluated the flag.

const kind = 'left-out'
/** Time after the last subject at which a count ends, so that a warning disappears with its cause. */
const keptMs = (name: string) => (name.includes('|unmatched ') ? unmatchedKeptMs : 3_600_000)
/** Events can be rare, and a blind guard must still hold a step that is due weeks later. */
const unmatchedKeptMs = 30 * 86_400_000
/** Maximum subjects per node, comparison and cause: about 50 KB. Later ones only prolong the count. */
const subjectsMax = 1_000
const minuteMs = 60_000

/** The number of subjects, and the wall clock of the last one. */
type Count = readonly [subjects: number, lastMs: number]

/**
 * Counts the subjects that comparisons exclude, across all nodes. Each process publishes its counts in one register.
 */
export class LeftOutSubjects implements CounterSource {
  #run: RunId
  /** Both maps are keyed by comparison and cause. */
  readonly #own = new Map<string, { readonly subjects: Set<string>; lastMs: number }>()
  readonly #others = new Map<RunId, ReadonlyMap<string, Count>>()
  #isChanged = false

  constructor(run: RunId) {
    this.#run = run
  }

  /** `subject` is a hash. */
  note(comparison: string, cause: LeftOutCause, subject: string, nowMs: number): void {
    const name = `${comparison}|${cause}`
    const count = this.#own.get(name) ?? { subjects: new Set(), lastMs: 0 }
    this.#own.set(name, count)
    const isNew = count.subjects.size < subjectsMax && !count.subjects.has(subject)
    if (!isNew && nowMs - count.lastMs < minuteMs) return
    if (isNew) count.subjects.add(subject)
    count.lastMs = nowMs
    this.#isChanged = true
  }

  /** Returns the count of the node that has the most, because a subject can reach several nodes. */
  of(comparison: string, cause: LeftOutCause, nowMs: number): number {
    const name = `${comparison}|${cause}`
    const own = this.#own.get(name)
    const counts = [...this.#others.values()].map((counts) => counts.get(name))
    if (own) counts.push([own.subjects.size, own.lastMs])
    return counts.reduce(
      (most, count) => (count && nowMs - count[1] < keptMs(name) ? Math.max(most, count[0]) : most),
      0,
    )
  }

  /** Takes a register from a peer or from the disk. Ignores other kinds. */
  take(key: string, value: Uint8Array | null): void {
    const register = parseCounterKey(key)
    if (register.kind !== kind || register.run === this.#run) return
    const rows = readJson(value)
    const valid = Array.isArray(rows) ? rows.filter(isRow) : []
    if (valid.length === 0) this.#others.delete(register.run)
    else this.#others.set(register.run, new Map(valid.map(([name, ...count]) => [name, count])))
  }

  flush({ wallMs }: Pick<Now, 'wallMs'>): readonly RegisterChange[] {
    for (const [name, { lastMs }] of this.#own) if (wallMs - lastMs >= keptMs(name)) this.#own.delete(name)
    if (!this.#isChanged) return []
    this.#isChanged = false
    const rows = [...this.#own].map(([name, { subjects, lastMs }]) => [name, subjects.size, lastMs])
    return [{ key: counterKey({ kind, run: this.#run, name: '' }), value: writeJson(rows) }]
  }

  changeRun(run: RunId): void {
    this.#run = run
    this.#isChanged = this.#own.size > 0
  }
}

function isRow(row: unknown): row is [name: string, ...count: Count] {
  return Array.isArray(row) && typeof row[0] === 'string' && Number.isInteger(row[1]) && Number.isFinite(row[2])
}
