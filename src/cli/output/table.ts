import { measureWidth, printable } from '../../base/text/printable.ts'

/** Formats rows as aligned columns. The first row is the header. Cells can contain any text. */
export function formatTable(rows: readonly (readonly string[])[]): string {
  const cells = rows.map((row) => row.map(printable))
  const widths: number[] = []
  for (const row of cells)
    for (const [column, cell] of row.entries()) widths[column] = Math.max(widths[column] ?? 0, measureWidth(cell))
  const lines = cells.map((row) =>
    row
      .map((cell, column) => cell + ' '.repeat((widths[column] ?? 0) - measureWidth(cell)))
      .join('  ')
      .trimEnd(),
  )
  return `${lines.join('\n')}\n`
}

/** Formats a table, or returns the sentence `empty` if it has only its header. */
export function formatList(rows: readonly (readonly string[])[], empty: string): string {
  return rows.length > 1 ? formatTable(rows) : `${printable(empty)}\n`
}

/**
 * Formats a table with a long last column. A terminal of this width shows that column wrapped below its row, while
 * scripts get one line per row.
 */
export function formatLog(rows: readonly (readonly string[])[], columns: number | undefined): string {
  if (!columns) return formatTable(rows)
  const lines = formatTable(rows.map((row) => row.slice(0, -1))).split('\n')
  const details = rows.map((row, index) => (index === 0 ? [] : wrapped(printable(row.at(-1) ?? ''), columns - 5)))
  return details.map((own, index) => `${[lines[index], ...own].join('\n  | ')}\n`).join('')
}

function wrapped(text: string, width: number): readonly string[] {
  const lines: string[] = []
  for (const word of text.split(' ').filter(Boolean)) {
    const joined = `${lines.at(-1)} ${word}`
    if (lines.length > 0 && measureWidth(joined) <= width) lines[lines.length - 1] = joined
    else lines.push(word)
  }
  return lines
}
