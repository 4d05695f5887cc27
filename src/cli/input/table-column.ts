import { findColumnName } from '../../base/text/column-name.ts'
import { UsageError } from '../../config/option-parser.ts'
import { sourceName } from './text-file.ts'

/** The values of one column of a table. */
export interface Column {
  readonly name: string
  readonly values: readonly string[]
  /** Names the rows that are not, or may not be, part of the data. */
  readonly warnings: readonly string[]
}

/** A cell after each separator. Quotes protect separators, and a doubled quote is one (RFC 4180). */
const cells: Readonly<Record<string, RegExp>> = {
  ',': /,(?:\s*"((?:[^"]|"")*)"\s*|([^,]*))/g,
  ';': /;(?:\s*"((?:[^"]|"")*)"\s*|([^;]*))/g,
  '\t': /\t(?: *"((?:[^"]|"")*)" *|([^\t]*))/g,
}

/** Rows in which the header can be, after the title and the comments of a report. */
const headerRowsMax = 10

/** The labels of a report's totals row. */
export const sumLabel = /^(?:(?:grand |sub)?totals?|summe|gesamt(?:ergebnis)?)(?: ?\(\d+\))?:?$/i

/** A row that can be the header, with the names in it that can be the column of the users. */
interface Header {
  readonly index: number
  readonly separator: string
  readonly names: readonly string[]
  readonly matches: readonly string[]
}

/**
 * Reads a table column. Without `asked`, picks the one whose header suggests user IDs. Throws UsageError unless exactly
 * one matches.
 */
export function readColumn(rows: readonly string[], file: string, asked: string | undefined): Column {
  const header = findHeader(rows, asked)
  const { index, separator, names, matches } = header
  const [name, ...others] = matches
  if (name === undefined || others.length > 0)
    throw new UsageError(`${sourceName(file)} ${whyNoColumn(header, asked)}.`)
  const body = rows.slice(index + 1).map((row) => splitCells(row, separator))
  const at = names.indexOf(name)
  // Reports can end with comments.
  const filled = body.filter((row) => row[at] && !(row.length < names.length && row[0]?.startsWith('#')))
  const values = filled.map((row) => row[at] as string)
  const warnings = index === 0 ? [] : [`skipped ${index} ${index === 1 ? 'row' : 'rows'} above the header`]
  const last = values.at(-1) ?? ''
  const label = filled.at(-1)?.find((cell) => sumLabel.test(cell))
  if (label === last) warnings.push(`skipped the last row, because "${values.pop()}" is the label of a sum`)
  else if (label !== undefined)
    warnings.push(`"${last}" is in a row with the label "${label}". Remove it if it is a sum`)
  return { name, values, warnings }
}

/** Returns the first row with a matching name, or else the first one with several cells. A title has only one cell. */
function findHeader(rows: readonly string[], asked: string | undefined): Header {
  const candidates = rows.slice(0, headerRowsMax).map((row, index): Header => {
    const count = (separator: string) => splitCells(row, separator).length
    const [separator] = Object.keys(cells).toSorted((one, other) => count(other) - count(one)) as [string]
    const names = splitCells(row, separator)
    return { index, separator, names, matches: findMatchingNames(names, asked) }
  })
  const width = ({ names }: Header) => names.filter((name) => name !== '').length
  const isTitle = (row: Header, header: Header) => width(row) < width(header) || row.names[0]?.startsWith('#')
  // In a table without a header, "user" can be a role.
  const isRole = (header: Header) =>
    asked === undefined &&
    header.matches.every((name) => /^users?$/i.test(name)) &&
    !candidates.slice(0, header.index).every((row) => isTitle(row, header))
  const named = candidates.filter((header) => header.matches.length > 0 && !isRole(header))
  const firstWide = (headers: readonly Header[]) => headers.find((header) => width(header) > 1) ?? headers[0]
  return firstWide(named) ?? firstWide(candidates) ?? { index: 0, separator: ',', names: [], matches: [] }
}

function findMatchingNames(names: readonly string[], asked: string | undefined): readonly string[] {
  if (asked === undefined) return names.filter((name) => findColumnName([name, '']) !== undefined)
  if (names.includes(asked)) return names.filter((name) => name === asked)
  const folded = (name: string) => name.toLowerCase().replaceAll(/[\s_-]/g, '')
  return names.filter((name) => name !== '' && folded(name) === folded(asked))
}

function whyNoColumn({ names, matches }: Header, asked: string | undefined): string {
  const known = names.filter((name) => name !== '').join(', ')
  if (known === '') return 'is empty. Nothing was changed'
  if (asked === undefined) return `has several columns. Select the one with the users: --column (${known})`
  return `has ${matches.length === 0 ? 'no column' : 'several columns'} "${asked}". Its columns are ${known}`
}

/** Splits a row into cells, including empty ones. */
function splitCells(row: string, separator: string): readonly string[] {
  // With a separator before each cell, no match is empty.
  return [...`${separator}${row}`.matchAll(cells[separator] as RegExp)].map(([, quoted, plain = '']) => {
    const cell = quoted?.replaceAll('""', '"') ?? plain.trim()
    // Exports write ="007", so that a spreadsheet keeps the zeros.
    return /^="([^"]*)"$/.exec(cell)?.[1] ?? cell
  })
}

/**
 * Joins the lines of a row whose cells contain line breaks, such as addresses. Returns the lines themselves if a quote
 * never closes.
 */
export function joinRows(lines: readonly string[]): readonly string[] {
  const rows: string[] = []
  let open: string[] = []
  for (const line of lines) {
    const isOdd = line.split('"').length % 2 === 0
    const isOpen = open.length > 0 ? !isOdd : isOdd && /(?:^|[,;\t]) ?"/.test(line)
    open.push(line)
    if (isOpen) continue
    rows.push(open.join('\n'))
    open = []
  }
  return open.length > 0 ? lines : rows
}
