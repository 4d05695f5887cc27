import type { RegisterChange } from '../../base/register.ts'
import { counterKey, type RunId } from '../counter-register.ts'
import { readJson, writeJson } from '../json-value.ts'

/** The reason for requests of missing flags. */
export const missingReason = 'FLAG_NOT_FOUND'
/** Marks a client family, which is stored as `variation`. Counted about once per hour. */
export const clientReason = 'CLIENT'
/** Precedes the name of an API key in a cell with `clientReason`. Client families contain no slash. */
export const servicePrefix = 'key/'

/** Evaluations with equal properties, which share a count. */
export interface Cell {
  readonly namespace: string
  readonly environment: string
  readonly flag: string
  /** Empty if the evaluation returned none. */
  readonly variation: string
  /** An OpenFeature reason, `missingReason` or `clientReason`. */
  readonly reason: string
}

export const cellsKind = 'cells'
/** Cells in one register, about 3 KB. The last page is published again whenever it grows. */
const pageCells = 64
/** Pages are published again after this time, so that they outlive the slices that refer to them. */
const republishEveryMs = 86_400_000

/** The cell that counts everything beyond the limit. Its flag is empty. */
const others: Cell = { namespace: '', environment: '', flag: '', variation: '', reason: '' }

/** Numbers the cells of one run in the order of their first evaluation. Slices refer to cells by these numbers. */
export class CellNumbers {
  readonly #run: RunId
  readonly #cellsMax: () => number
  readonly #cells: Cell[] = [others]
  readonly #numbers = new Map<string, number>()
  /** Pages that have changed since they were published. */
  readonly #changed = new Set<number>()
  #publishedMs = 0

  /** Beyond `cellsMax`, all new cells share number 0. */
  constructor(run: RunId, cellsMax: () => number) {
    this.#run = run
    this.#cellsMax = cellsMax
  }

  of(cell: Cell): number {
    const { namespace, environment, flag, variation, reason } = cell
    const name = nameOf(cell)
    const held = this.#numbers.get(name)
    if (held !== undefined) return held
    if (this.#cells.length > this.#cellsMax()) return 0
    const number = this.#cells.push({ namespace, environment, flag, variation, reason }) - 1
    this.#numbers.set(name, number)
    this.#changed.add(Math.floor(number / pageCells))
    return number
  }

  /** Returns the cell with this number. */
  cell(number: number): Cell {
    return this.#cells[number] ?? others
  }

  /** Returns the pages that peers do not have, or will soon remove. */
  flush(monotonicMs: number): RegisterChange[] {
    if (monotonicMs - this.#publishedMs > republishEveryMs && this.#cells.length > 1) {
      this.#publishedMs = monotonicMs
      for (let page = 0; page * pageCells < this.#cells.length; page++) this.#changed.add(page)
    }
    const changes = [...this.#changed].map((page) => ({
      key: counterKey({ kind: cellsKind, run: this.#run, name: page.toString(36) }),
      value: encodePage(this.#cells.slice(page * pageCells, (page + 1) * pageCells)),
    }))
    this.#changed.clear()
    return changes
  }
}

function nameOf({ namespace, environment, flag, reason, variation }: Cell): string {
  // Keys and reasons contain no `|`. Variations can.
  return `${namespace}|${environment}|${flag}|${reason}|${variation}`
}

/**
 * Encodes each name as the number of characters that it shares with the previous one, and the rest. Cells of one flag
 * follow each other, and flags have similar names.
 */
function encodePage(cells: readonly Cell[]): Uint8Array {
  let before = ''
  const parts = cells.flatMap((cell) => {
    const name = nameOf(cell)
    let shared = 0
    while (shared < before.length && name[shared] === before[shared]) shared++
    before = name
    return [shared, name.slice(shared)]
  })
  return writeJson(parts)
}

/** Returns the cells of a page by their numbers. Returns an empty map for unknown formats. */
export function readPage(name: string, value: Uint8Array): ReadonlyMap<number, Cell> {
  const first = Number.parseInt(name, 36) * pageCells
  const cells = new Map<number, Cell>()
  const parts = readJson(value)
  if (!Array.isArray(parts)) return cells
  let before = ''
  for (let at = 0; at < parts.length; at += 2) {
    const [shared, rest]: unknown[] = parts.slice(at, at + 2)
    before = `${before.slice(0, Number(shared))}${rest}`
    const [namespace, environment, flag, reason, ...variation] = before.split('|')
    if (namespace === undefined || environment === undefined || flag === undefined || reason === undefined) continue
    cells.set(first + at / 2, { namespace, environment, flag, variation: variation.join('|'), reason })
  }
  return cells
}
