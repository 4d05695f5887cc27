/** Formats a Markdown table. The first row is the header. */
export function tableOf([head = [], ...rows]: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`
  return [line(head), `|${'---|'.repeat(head.length)}`, ...rows.map(line)].join('\n')
}

type Row<Measured> = readonly [what: string, measured: Measured, benchmark: string]

/** Formats figures with the names of their benchmarks. */
export function figuresTable(rows: readonly Row<string>[]): string {
  return tableOf([
    ['Figure', 'Measured', 'Benchmark'],
    ...rows.map(([what, value, name]) => [what, value, `\`${name}\``]),
  ])
}

/** Does the same for distributions of milliseconds. */
export function durationsTable(rows: readonly Row<{ readonly p50: number; readonly p99?: number }>[]): string {
  const duration = (value?: number) => (value === undefined ? '' : value < 1_000 ? ms(value) : seconds(value))
  return tableOf([
    ['Event', 'Median', 'p99', 'Benchmark'],
    ...rows.map(([what, { p50, p99 }, name]) => [what, duration(p50), duration(p99), `\`${name}\``]),
  ])
}

/**
 * Replaces the text between the comments `<!-- figures NAME -->` and `<!-- end -->`. Throws if the document lacks them.
 */
export function withFigures(document: string, name: string, text: string): string {
  const [start, end] = [`<!-- figures ${name} -->\n`, '\n<!-- end -->']
  const from = document.indexOf(start)
  const to = document.indexOf(end, from)
  if (from < 0 || to < 0) throw new Error(`There is no place "${start.trim()}" in the document.`)
  return `${document.slice(0, from)}${start}\n${text}\n${document.slice(to)}`
}

export const ms = (value: number) => `${value < 10 ? Math.round(value * 10) / 10 : Math.round(value)} ms`
export const seconds = (value: number) => `${(value / 1_000).toFixed(1)} s`
export const megabytes = (value: number) => `${count(Math.round(value))} MB`
export const count = (value: number) => value.toLocaleString('en')
