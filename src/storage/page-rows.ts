import { type PageFile, pageBytes } from './page-file.ts'

/** The value of a column. The node stores no numbers beyond 2^53. */
export type Column = null | number | string | Uint8Array

/** `index` stores a table WITHOUT ROWID, such as `register`. `table` stores the others. */
export type Tree = 'index' | 'table'

/** A row of a page, with the numbers of its overflow pages. */
export interface PageRow {
  readonly columns: readonly Column[]
  readonly overflow: readonly number[]
  /** Bytes of the row in its own page. */
  readonly localBytes: number
}

export interface PageRows {
  readonly tree: Tree
  /** The number of rows in the page header, unless that is impossible. */
  readonly count: number
  /** null for an unreadable row. Can have more than `count` rows if the page is inconsistent. */
  readonly rows: readonly (PageRow | null)[]
}

/** B-tree pages with rows, by their first byte. Interior pages of an index have rows, too. */
export const pageKinds = {
  2: { tree: 'index', headerBytes: 12, childBytes: 4 },
  10: { tree: 'index', headerBytes: 8, childBytes: 0 },
  13: { tree: 'table', headerBytes: 8, childBytes: 0 },
} as const

export type PageKind = keyof typeof pageKinds
type Kind = (typeof pageKinds)[PageKind]

/** Maximum bytes of a row in its own page, and the minimum for rows with overflow pages. */
const localBytesMax = { index: Math.floor(((pageBytes - 12) * 64) / 255) - 23, table: pageBytes - 35 }
const localBytesMin = Math.floor(((pageBytes - 12) * 32) / 255) - 23
/** Larger than any row: key, value and stamps. */
const rowBytesMax = 2 * 1024 * 1024

/** Returns the kind of a page; null if it has no rows. */
export function readPageKind(file: PageFile, number: number): PageKind | null {
  const byte = file.page(number)[0] as PageKind
  return byte in pageKinds ? byte : null
}

/**
 * Returns the rows of any page except the first, whose header differs. If the page is inconsistent, it follows the
 * pointers beyond `count` up to the first invalid one, which can return deleted rows. Never throws.
 */
export function readPageRows(file: PageFile, number: number, pageKind: PageKind): PageRows {
  const kind = pageKinds[pageKind]
  const page = file.page(number)
  const most = Math.floor((pageBytes - kind.headerBytes) / 2)
  const count = plausibleCount(page, kind.headerBytes, Math.min(page.readUInt16BE(3), most))
  const read = (i: number) => attempt(() => rowAt(file, page, page.readUInt16BE(kind.headerBytes + 2 * i), kind))
  const rows = Array.from({ length: count }, (_, i) => read(i))
  if (addsUp(page, rows)) return { tree: kind.tree, count, rows }
  for (let i = count; i < most; i++) {
    const row = read(i)
    if (row === null) break
    rows.push(row)
  }
  return { tree: kind.tree, count, rows }
}

/** Returns the number of valid pointers. Each refers to its own place behind the pointers. */
function plausibleCount(page: Buffer, headerBytes: number, most: number): number {
  const seen = new Set<number>()
  for (let i = 0; i < most; i++) {
    const at = page.readUInt16BE(headerBytes + 2 * i)
    if (at < headerBytes + 2 * i || at >= pageBytes || seen.has(at)) return i
    seen.add(at)
  }
  return most
}

/** True if rows, free blocks and fragments fill the page exactly from the start of its content to its end. */
function addsUp(page: Buffer, rows: readonly (PageRow | null)[]): boolean {
  let bytes = page.readUInt8(7)
  for (const row of rows) bytes += row?.localBytes ?? Number.NaN
  let block = page.readUInt16BE(1)
  let blocks = 0
  while (block > 0 && block <= pageBytes - 4 && blocks++ < pageBytes / 4) {
    bytes += page.readUInt16BE(block + 2)
    block = page.readUInt16BE(block)
  }
  return page.readUInt16BE(5) + bytes === pageBytes
}

function rowAt(file: PageFile, page: Buffer, at: number, { tree, childBytes }: Kind): PageRow {
  let [bytes, next] = varint(page, at + childBytes)
  if (tree === 'table') next = varint(page, next)[1]
  if (bytes > rowBytesMax) throw new RangeError('longer than any row')
  if (bytes <= localBytesMax[tree]) {
    const localBytes = Math.max(4, next + bytes - at)
    return { columns: parseColumns(part(page, next, bytes)), overflow: [], localBytes }
  }
  const wanted = localBytesMin + ((bytes - localBytesMin) % (pageBytes - 4))
  const local = wanted <= localBytesMax[tree] ? wanted : localBytesMin
  const parts = [part(page, next, local)]
  const overflow: number[] = []
  let following = page.readUInt32BE(next + local)
  for (let missing = bytes - local; missing > 0; missing -= pageBytes - 4) {
    if (following < 2 || following > file.count) throw new RangeError('the rest of the row is nowhere')
    overflow.push(following)
    const rest = file.page(following)
    parts.push(part(rest, 4, Math.min(missing, pageBytes - 4)))
    following = rest.readUInt32BE(0)
  }
  return { columns: parseColumns(Buffer.concat(parts)), overflow, localBytes: next + local + 4 - at }
}

const decoder = new TextDecoder('utf-8', { fatal: true })

/** Parses the record format: a header of types, then the values. */
function parseColumns(payload: Buffer): Column[] {
  const [headerBytes, first] = varint(payload, 0)
  const columns: Column[] = []
  let valueAt = headerBytes
  for (let at = first; at < headerBytes; ) {
    const [type, next] = varint(payload, at)
    const bytes = bytesOfType(type)
    columns.push(parseColumn(type, part(payload, valueAt, bytes)))
    valueAt += bytes
    at = next
  }
  return columns
}

function bytesOfType(type: number): number {
  if (type >= 12) return Math.floor((type - 12) / 2)
  return [0, 1, 2, 3, 4, 6, 8, 8, 0, 0][type] ?? Number.NaN
}

function parseColumn(type: number, bytes: Buffer): Column {
  if (type === 0) return null
  if (type === 8 || type === 9) return type - 8
  if (type >= 12) return type % 2 === 1 ? decoder.decode(bytes) : new Uint8Array(bytes)
  if (type === 6) return Number(bytes.readBigInt64BE())
  if (type > 6) throw new RangeError('no column of ours')
  return bytes.readIntBE(0, bytes.length)
}

/** Parses groups of seven bits, big-endian, at most nine bytes. Also returns the next position. */
function varint(bytes: Buffer, at: number): [value: number, next: number] {
  let value = 0
  for (let i = 0; i < 8; i++) {
    const byte = bytes.readUInt8(at + i)
    value = value * 128 + (byte & 0x7f)
    if (byte < 0x80) return [value, at + i + 1]
  }
  return [value * 256 + bytes.readUInt8(at + 8), at + 9]
}

/** Throws a RangeError if the bytes are too short. */
function part(bytes: Buffer, at: number, length: number): Buffer {
  if (!(at + length <= bytes.length)) throw new RangeError('beyond the end')
  return bytes.subarray(at, at + length)
}

/** Returns null if `read` throws, which the functions above do for a corrupt page. */
function attempt<T>(read: () => T): T | null {
  try {
    return read()
  } catch {
    return null
  }
}
