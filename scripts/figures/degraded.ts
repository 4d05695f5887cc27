import results from '../../bench/results/degraded.json' with { type: 'json' }
import { count, seconds, tableOf } from './markdown.ts'

type Row = (typeof results.rows)[number]

const columns: Readonly<Record<string, (row: Row) => string>> = {
  'Failed evaluations': (row) => count(row.failedEvaluations),
  'Stale evaluations': (row) => count(row.staleEvaluations),
  'Failed writes': (row) => count(row.failedWrites),
  'Lost writes': (row) => count(row.lostWrites),
  'Median write after 10 s': (row) => `${count(row.settledWriteMs)} ms`,
  'Slowest write': (row) => seconds(row.slowestWriteMs),
}

const labels: Readonly<Record<string, string>> = { 'no-tcp': 'TCP blocked', 'two-empty': 'two empty nodes' }

export function degradedTable(): string {
  const scenarios = Map.groupBy(
    results.rows,
    ({ fault, importedFlags }) =>
      `${labels[fault] ?? fault.replace('-', ' ')}${importedFlags > 0 ? ', with import' : ''}`,
  )
  return tableOf([
    ['Fault', ...Object.keys(columns)],
    ...scenarios
      .entries()
      .map(([name, rows]) => [name, ...Object.values(columns).map((cell) => rows.map(cell).join(' / '))]),
  ])
}
