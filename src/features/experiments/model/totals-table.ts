import type { Totals } from './sample-chunk.ts'
import { type SubjectKey, toSubjectKey } from './subject-hash.ts'
import { SubjectRows } from './subject-rows.ts'

/** Totals of a known subject. */
export type SubjectTotals = Omit<Totals, 'hash'>

/** Columns after the key: writer and event in one word, then these, then the total in two words. */
const [who, revision, first, last, total] = [2, 3, 4, 5, 6] as const
const width = 8

const double = new Float64Array(1)
const halves = new Uint32Array(double.buffer)

/** The totals of subjects, separately for each writer. */
export class TotalsTable {
  readonly #rows = new SubjectRows(width)
  readonly #writers: string[] = []

  get(writer: string, key: SubjectKey, event: number): SubjectTotals | undefined {
    const row = this.#find(writer, key, event)
    return row < 0 ? undefined : this.#read(row)
  }

  /** Ignores older revisions. */
  put(writer: string, totals: Totals): void {
    const key = toSubjectKey(totals.hash)
    const held = this.#find(writer, key, totals.event)
    if (held >= 0 && this.#rows.word(held, revision) >= totals.revision) return
    const row = held < 0 ? this.#rows.add(key) : held
    this.#rows.setWord(row, who, (this.#resolveWriter(writer) << 8) | totals.event)
    this.#rows.setWord(row, revision, totals.revision)
    this.#rows.setWord(row, first, totals.first)
    this.#rows.setWord(row, last, totals.last)
    double[0] = totals.total
    this.#rows.setWord(row, total, halves[0] as number)
    this.#rows.setWord(row, total + 1, halves[1] as number)
  }

  /** Returns whether any subject had the event. */
  has(event: number): boolean {
    return this.#rows.all().some((row) => (this.#rows.word(row, who) & 0xff) === event)
  }

  /** Returns whether any subject had the event with an amount other than 0. */
  hasAmount(event: number): boolean {
    return this.#rows.all().some((row) => (this.#rows.word(row, who) & 0xff) === event && this.#read(row).total !== 0)
  }

  /** Yields the totals of a subject on all nodes. */
  *of(key: SubjectKey): Generator<SubjectTotals> {
    for (let row = this.#rows.find(key); row >= 0; row = this.#rows.find(key, row)) yield this.#read(row)
  }

  retain(isWanted: (key: SubjectKey) => boolean): void {
    this.#rows.retain((row) => isWanted(this.#rows.keyAt(row)))
  }

  #find(writer: string, key: SubjectKey, event: number): number {
    const wanted = (this.#resolveWriter(writer) << 8) | event
    let row = this.#rows.find(key)
    while (row >= 0 && this.#rows.word(row, who) !== wanted) row = this.#rows.find(key, row)
    return row
  }

  #read(row: number): SubjectTotals {
    halves[0] = this.#rows.word(row, total)
    halves[1] = this.#rows.word(row, total + 1)
    return {
      event: this.#rows.word(row, who) & 0xff,
      revision: this.#rows.word(row, revision),
      total: double[0] as number,
      first: this.#rows.word(row, first),
      last: this.#rows.word(row, last),
    }
  }

  #resolveWriter(writer: string): number {
    const held = this.#writers.indexOf(writer)
    return held < 0 ? this.#writers.push(writer) - 1 : held
  }
}
