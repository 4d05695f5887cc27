import { parseJson } from '../../base/json/parse-json.ts'
import type { Steps, YieldEvery } from '../../base/pauses/steps.ts'
import { runAtOnce } from '../../base/pauses/steps.ts'
import { isLogKey } from '../../base/register-keys.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import { noStamp } from '../../crdt/stamp.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import type { Inflate } from './entry-form.ts'
import { createLogChain, type Verification } from './log-chain.ts'
import { decodeEntry, isGenuine, type LogEntry, type Sha256 } from './log-entry.ts'

/** The register of a line, as evidence: its key and its value as base64. The version of the entry is its stamp. */
interface Evidence {
  readonly register: string
  readonly value: string
  readonly version: string
}

/**
 * Whitespace after the opening brace marks the first and last lines, so that truncation is detected. Older releases and
 * other JSON parsers ignore it.
 */
const beginning = ' '
const end = '\t'

/**
 * Encodes the file's line count as trailing whitespace, in binary with a tab for 1. This reveals missing entries that
 * nothing points to. It has to be whitespace, because older releases reject extra lines and properties.
 */
function countMark(lines: number): string {
  return lines.toString(2).replaceAll('0', ' ').replaceAll('1', '\t')
}

/** Characters after which a part is written to the connection. A segment's line alone can be longer. */
const partCharacters = 256 * 1024

/** Returns a line for each record, in parts: the entry for readers, and its register to verify it. */
export async function* savedLines(
  records: readonly RegisterRecord[],
  read: (record: RegisterRecord) => LogEntry | undefined,
  yieldEvery: YieldEvery,
): AsyncIterable<string> {
  const formatMark = (index: number) => (index === 0 ? beginning : '') + (index === records.length - 1 ? end : '')
  const count = countMark(records.length)
  const formatLine = (record: RegisterRecord, index: number) =>
    `{${formatMark(index)}${JSON.stringify({ ...read(record), ...toEvidence(record) }).slice(1, -1)}${count}}\n`
  let at = 0
  function* nextPart(): Steps<string> {
    let part = ''
    for (; at < records.length && part.length < partCharacters; at++) {
      part += formatLine(records[at] as RegisterRecord, at)
      yield
    }
    return part
  }
  while (at < records.length) yield await yieldEvery(nextPart())
}

function toEvidence({ key, stamp, value }: RegisterRecord): Evidence {
  return { version: stamp, register: key, value: Buffer.from(value ?? []).toString('base64') }
}

export interface SavedVerification extends Verification {
  /** The numbers of the lines that do not match their register, from 1. */
  readonly changed: readonly number[]
  /** The last lines of files that lack their end. */
  readonly cut: readonly number[]
  /** The last line of each file that has the wrong line count or is missing its beginning. */
  readonly miscounted: readonly number[]
  /** False if the files have no marks, so that missing entries at the end are not found. */
  readonly isMarked: boolean
}

/**
 * Verifies the lines of one or more saved logs: each matches its register, and no entry is missing between them, or at
 * the end of a file with marks.
 */
export async function verifySavedLog(
  lines: AsyncIterable<string>,
  { sha256, inflate }: { readonly sha256: Sha256; readonly inflate: Inflate },
): Promise<SavedVerification> {
  const records = new Map<string, RegisterRecord>()
  const changed: number[] = []
  const cut: number[] = []
  const miscounted: number[] = []
  let number = 0
  let linesOfFile = 0
  let isMarked = false
  let isOpen = false
  for await (const line of lines) {
    const [, marks = ''] = /^\{(\s*)/.exec(line) ?? []
    if (marks.startsWith(beginning)) {
      if (isOpen) cut.push(number)
      isMarked = isOpen = true
      linesOfFile = 0
    }
    number++
    // Editors and mail programs add empty lines.
    if (line.trim() === '') continue
    linesOfFile++
    const [, count] = /"([ \t]{1,64})\}$/.exec(line) ?? []
    // The file lacks its beginning.
    if (count !== undefined && !isOpen) {
      isMarked = isOpen = true
      linesOfFile = 1
    }
    if (marks.endsWith(end)) {
      if (!isOpen || (count !== undefined && count !== countMark(linesOfFile))) miscounted.push(number)
      isOpen = false
    }
    const record = readLine(line, sha256, inflate)
    if (record) records.set(record.key, record)
    else changed.push(number)
  }
  if (isOpen) cut.push(number)
  const chain = createLogChain({ sha256, read: (one) => decodeEntry(one, { inflate }) })
  // The node can have dropped a part of its oldest write.
  const found = runAtOnce(chain.verify([...records.values()], true))
  return { ...found, changed, cut, miscounted, isMarked }
}

/** Returns undefined if the line is not an entry or does not match its register. */
function readLine(line: string, sha256: Sha256, inflate: Inflate) {
  try {
    const { register: key, value, ...shown } = parseJson(line) as Evidence & LogEntry
    const record = { key, stamp: shown.version, seen: noStamp, value: Buffer.from(value, 'base64') }
    const entry = isLogKey(key) && isGenuine(record, sha256) && decodeEntry(record, { inflate })
    return entry && sameJson(entry, shown) ? record : undefined
  } catch {
    return undefined
  }
}
