import type { RegisterRecord } from '../crdt/register.ts'
import { isStamp, noStamp, type Stamp } from '../crdt/stamp.ts'
import { checksumRecord } from './checksums.ts'
import { type NodeRow, readNode } from './node-table.ts'
import { PageFile } from './page-file.ts'
import {
  type Column,
  type PageKind,
  type PageRow,
  pageKinds,
  readPageKind,
  readPageRows,
  type Tree,
} from './page-rows.ts'
import type { FileContent } from './register-file.ts'

/** The readable content of a database file. */
export interface Salvage extends FileContent {
  /** Number of unreadable rows and rows with a wrong checksum. */
  readonly rowsLost: number
  /** Number of missing and unreadable pages. Each has several rows, or a part of a long row. */
  readonly pagesLost: number
  /** Readable keys of lost registers, at most `keysToldMax`. */
  readonly keysLost: readonly string[]
}

const keysToldMax = 10

/**
 * Reads a database file page by page, without its trees, and accepts each row with a valid checksum. Skips free pages,
 * because they contain deleted rows. A split page can leave two versions of a row: the version with the greater stamp
 * is the register, the others are its earlier values. Inconsistent pages can return a deleted register.
 *
 * Does not write to the file. Throws errors of the file system.
 */
export function salvage(path: string): Salvage {
  const file = new PageFile(path)
  try {
    return new Reading(file).result()
  } finally {
    file.close()
  }
}

class Reading {
  readonly #file: PageFile
  readonly #records = new Map<string, RegisterRecord>()
  readonly #earlier: RegisterRecord[] = []
  readonly #keysLost = new Set<string>()
  /** Pages with at least one readable row. */
  readonly #read = new Set<number>([1])
  #node: NodeRow | null = null
  #rowsLost = 0

  constructor(file: PageFile) {
    this.#file = file
  }

  result(): Salvage {
    const free = this.#file.freePages()
    const unknown: number[] = []
    // The first page has only the schema.
    for (let number = 2; number <= this.#file.count; number++) {
      if (free.has(number)) continue
      const kind = readPageKind(this.#file, number)
      if (kind === null || this.#take(number, kind) === 0) unknown.push(number)
    }
    this.#tryAll(unknown)
    const pagesLost = unknown.filter((number) => !this.#read.has(number)).length + this.#file.missing
    const records = [...this.#records.values()]
    const keysLost = [...this.#keysLost].filter((key) => !this.#records.has(key)).slice(0, keysToldMax)
    const fallbacks = this.#earlier.sort((a, b) => (a.stamp < b.stamp ? -1 : 1))
    return { records, fallbacks, node: this.#node, rowsLost: this.#rowsLost, pagesLost, keysLost }
  }

  /** Tries all kinds for pages with an unknown first byte: corrupt pages, and overflow pages of long rows. */
  #tryAll(unknown: readonly number[]): void {
    const kinds = Object.keys(pageKinds).map(Number) as PageKind[]
    for (const number of unknown) {
      for (const kind of kinds) if (!this.#read.has(number)) this.#take(number, kind, false)
    }
  }

  /** Returns the number of valid rows in the page. */
  #take(number: number, kind: PageKind, isKindSure = true): number {
    const { tree, count, rows } = readPageRows(this.#file, number, kind)
    let taken = 0
    for (const [i, row] of rows.entries()) {
      if (row !== null && this.#takeRow(tree, row)) taken++
      else if (isKindSure && i < count) this.#lose(tree, row)
    }
    if (taken > 0) this.#read.add(number)
    return taken
  }

  #takeRow(tree: Tree, { columns, overflow }: PageRow): boolean {
    const record = tree === 'index' ? readRegister(columns) : null
    const node = tree === 'table' ? readNode(columns) : null
    if (record === null && node === null) return false
    if (record !== null) this.#takeRecord(record)
    this.#node ??= node
    for (const page of overflow) this.#read.add(page)
    return true
  }

  #takeRecord(record: RegisterRecord): void {
    const held = this.#records.get(record.key)
    if (held?.stamp === record.stamp) return
    const isNewer = held === undefined || record.stamp > held.stamp
    if (isNewer) this.#records.set(record.key, record)
    const earlier = isNewer ? held : record
    if (earlier) this.#earlier.push(earlier)
  }

  #lose(tree: Tree, row: PageRow | null): void {
    this.#rowsLost++
    for (const page of row?.overflow ?? []) this.#read.add(page)
    const key = tree === 'index' ? row?.columns[0] : undefined
    if (typeof key === 'string' && this.#keysLost.size < keysToldMax) this.#keysLost.add(key)
  }
}

function readRegister([key, stamp, seen, value, checksum, ...more]: readonly Column[]): RegisterRecord | null {
  if (typeof key !== 'string' || !isStamp(stamp) || (seen !== noStamp && !isStamp(seen)) || more.length > 0) return null
  if (value !== null && !(value instanceof Uint8Array)) return null
  const record = { key, stamp, seen: seen as Stamp, value }
  return checksumRecord(record) === checksum ? record : null
}
