import { closeSync, existsSync, fstatSync, openSync, readFileSync, readSync } from 'node:fs'

/** SQLite's default page size, which the node never changes. */
export const pageBytes = 4096

/** 16 GB. A header with more pages is corrupt. */
const pagesMax = 2 ** 22
const walHeaderBytes = 32
const frameHeaderBytes = 24
const walMagic = 0x377f0682

/**
 * Reads the pages of an SQLite file and its write-ahead log without SQLite: for files that SQLite cannot open, and for
 * read-only directories. See https://sqlite.org/fileformat2.html
 */
export class PageFile {
  readonly #descriptor: number
  readonly #newer: ReadonlyMap<number, Buffer>
  /** Number of pages in the file with its log. */
  readonly count: number

  /** Throws errors of the file system. */
  constructor(path: string) {
    this.#descriptor = openSync(path, 'r')
    this.#newer = committedPages(`${path}-wal`)
    let count = Math.ceil(fstatSync(this.#descriptor).size / pageBytes)
    for (const number of this.#newer.keys()) count = Math.max(count, number)
    this.count = count
  }

  /** Returns a page by its number, which starts at 1. Missing bytes are 0. */
  page(number: number): Buffer {
    const newer = this.#newer.get(number)
    if (newer !== undefined) return newer
    const page = Buffer.alloc(pageBytes)
    readSync(this.#descriptor, page, 0, pageBytes, (number - 1) * pageBytes)
    return page
  }

  /** Returns the unused pages, which can still contain deleted rows. Stops where the list is corrupt. */
  freePages(): ReadonlySet<number> {
    const free = new Set<number>()
    let trunk = this.page(1).readUInt32BE(32)
    while (trunk > 1 && trunk <= this.count && !free.has(trunk)) {
      free.add(trunk)
      const page = this.page(trunk)
      const leaves = Math.min(page.readUInt32BE(4), pageBytes / 4 - 2)
      for (let i = 0; i < leaves; i++) free.add(page.readUInt32BE(8 + 4 * i))
      trunk = page.readUInt32BE(0)
    }
    return free
  }

  /** Number of pages in the header that the file lacks. */
  get missing(): number {
    const said = this.page(1).readUInt32BE(28)
    return said < pagesMax ? Math.max(0, said - this.count) : 0
  }

  close(): void {
    closeSync(this.#descriptor)
  }
}

/** Returns the last committed version of each page in the log. Like SQLite, it stops at the first invalid checksum. */
function committedPages(path: string): ReadonlyMap<number, Buffer> {
  const committed = new Map<number, Buffer>()
  const log = existsSync(path) ? readFileSync(path) : Buffer.alloc(0)
  if (log.length < walHeaderBytes || (log.readUInt32BE(0) & ~1) >>> 0 !== walMagic) return committed
  const isBigEndian = (log.readUInt32BE(0) & 1) === 1
  let sum = checksum(log.subarray(0, 24), isBigEndian, [0, 0])
  if (!isSum(log, 24, sum)) return committed
  let uncommitted = new Map<number, Buffer>()
  for (let at = walHeaderBytes; at + frameHeaderBytes + pageBytes <= log.length; at += frameHeaderBytes + pageBytes) {
    const frame = log.subarray(at, at + frameHeaderBytes)
    const page = log.subarray(at + frameHeaderBytes, at + frameHeaderBytes + pageBytes)
    sum = checksum(page, isBigEndian, checksum(frame.subarray(0, 8), isBigEndian, sum))
    // A frame with other salts than the header belongs to an earlier log.
    if (!frame.subarray(8, 16).equals(log.subarray(16, 24)) || !isSum(frame, 16, sum)) break
    uncommitted.set(frame.readUInt32BE(0), page)
    if (frame.readUInt32BE(4) === 0) continue
    for (const [number, content] of uncommitted) committed.set(number, content)
    uncommitted = new Map()
  }
  return committed
}

type Sum = readonly [number, number]

function checksum(bytes: Buffer, isBigEndian: boolean, [first, second]: Sum): Sum {
  let a = first
  let b = second
  for (let at = 0; at < bytes.length; at += 8) {
    a = (a + (isBigEndian ? bytes.readUInt32BE(at) : bytes.readUInt32LE(at)) + b) >>> 0
    b = (b + (isBigEndian ? bytes.readUInt32BE(at + 4) : bytes.readUInt32LE(at + 4)) + a) >>> 0
  }
  return [a, b]
}

function isSum(bytes: Buffer, at: number, [a, b]: Sum): boolean {
  return bytes.readUInt32BE(at) === a && bytes.readUInt32BE(at + 4) === b
}
