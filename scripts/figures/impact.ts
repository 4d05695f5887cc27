import results from '../../bench/results/impact.json' with { type: 'json' }
import { count, ms, tableOf } from './markdown.ts'

export function impactTable(): string {
  const { flag, segment, largeSegment } = results
  const rows = Object.entries({
    [`One flag (${count(flag.edits)} everyday edits)`]: flag,
    'A segment that 100 flags use': segment,
    'A segment that 5,000 flags use': largeSegment,
  })
  const table = tableOf([
    ['Change', 'Dry run', 'With the impact', 'Complete results'],
    ...rows.map(([name, row]) => [name, ms(row.plainMs.p50), ms(row.withImpactMs.p50), `${row.completePercent}%`]),
  ])
  return `${table}\n\nDuring the largest change, 99% of evaluations took at most ${ms(largeSegment.evaluationMs.p99)}.`
}
