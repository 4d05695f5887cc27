import type { RegisterChange } from '../../base/register.ts'
import { counterKey, type RunId } from '../counter-register.ts'
import { readJson, writeJson } from '../json-value.ts'

/** The reason for requests of missing flags. */
export const missingReason = 'FLAG_NOT_FOUND'
/** Marks a client family, which is stored as `variation`. Counted about once per hour. */
export const clientReason = 'CLIENT'
/** Marks that a flag was evaluated in any environment, although it has no count of its own. */
export const markReason = 'USED'
/** A run marks a flag once in each period of this length, because each mark costs bytes on every node. */
export const markPeriodMs = 21_600_000
/** Precedes the name of an API key in a cell with `clientReason`. Client families contain no slash. */
export const servicePrefix = 'key/'

/** Evaluations with equal properties, which share a count. */
export interface Cell {
  readonly namespace: string
  readonly environment: string
  readonly flag: string
  /** Empty if the evaluation returned none. */
  readonly variation: string
  /** An OpenFeature reason, `missingReason`, `clientReason` or `markReason`. */
  readonly reason: string
}

export const cellsKind = 'cells'
/** Cells in one register, about 3 KB. The last page is published again whenever it grows. */
const pageCells = 64
/** Pages are published again after this time, so that they outlive the slices that refer to them. */
const republishEveryMs = 86_400_000

/** Time without an evaluation after which a cell need not keep its place. */
const idleMs = 86_400_000
/** The share of a limit that a new run must free at least, because it publishes all its cells again. */
const freedShareMin = 0.05

/** The cell for everything beyond all limits. Its flag is empty. */
const others: Cell = { namespace: '', environment: '', flag: '', variation: '', reason: '' }
/** The cell that counts evaluations of marked flags. Earlier releases treat it as `others`. */
export const markedOthers: Cell = { ...others, reason: markReason }

export function createMarkCell(namespace: string, flag: string): Cell {
  return { ...markedOthers, namespace, flag }
}

/** The maximum cells of a run. */
export type CellLimits = Record<'counts' | 'marks', number>

/** Numbers the cells of one run in the order of their first evaluation. Slices refer to cells by these numbers. */
export class CellNumbers {
  readonly #run: RunId
  readonly #limits: () => CellLimits
  readonly #used: CellLimits = { counts: 0, marks: 0 }
  readonly #cells: Cell[] = [others]
  /** The wall clock of the last count of each cell. */
  readonly #countedMs: number[] = []
  readonly #numbers = new Map<string, number>()
  /** Pages that have changed since they were published. */
  readonly #changed = new Set<number>()
  #publishedMs = 0

  /** Beyond a limit, all new cells share number 0. */
  constructor(run: RunId, limits: () => CellLimits) {
    this.#run = run
    this.#limits = limits
  }

  of(cell: Cell): number {
    const { namespace, environment, flag, variation, reason } = cell
    const name = toCellKey(cell)
    const held = this.#numbers.get(name)
    if (held !== undefined) return held
    const kind = classifyCell(cell)
    if (this.#used[kind] >= this.#limits()[kind]) return 0
    this.#used[kind]++
    const number = this.#cells.push({ namespace, environment, flag, variation, reason }) - 1
    this.#numbers.set(name, number)
    this.#changed.add(Math.floor(number / pageCells))
    return number
  }

  /** Returns the cell with this number. */
  cell(number: number): Cell {
    return this.#cells[number] ?? others
  }

  noteCounted(numbers: Iterable<number>, wallMs: number): void {
    for (const number of numbers) this.#countedMs[number] = wallMs
  }

  /** True if deleted and idle cells take more places than remain free. Only a new run frees them. */
  isWorthRenewing(isDeleted: (cell: Cell) => boolean, wallMs: number): boolean {
    const hasEnded = (cell: Cell, number: number) =>
      wallMs - (this.#countedMs[number] ?? wallMs) > idleMs || (cell.reason !== missingReason && isDeleted(cell))
    return (['counts', 'marks'] as const).some((kind) => {
      const limit = this.#limits()[kind]
      const needed = Math.max(limit - this.#used[kind], limit * freedShareMin)
      if (this.#used[kind] < needed) return false
      return (
        this.#cells.filter((cell, number) => classifyCell(cell) === kind && hasEnded(cell, number)).length >= needed
      )
    })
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

function classifyCell({ reason }: Cell): keyof CellLimits {
  return reason === markReason ? 'marks' : 'counts'
}

function toCellKey({ namespace, environment, flag, reason, variation }: Cell): string {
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
    const name = toCellKey(cell)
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
