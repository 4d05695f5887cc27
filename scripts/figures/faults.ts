import chaos from '../../bench/results/chaos.json' with { type: 'json' }
import { count, ms, seconds, tableOf } from './markdown.ts'

/** The damage of each kind of fault in the last run of `npm run chaos`. */
export function faultsTable(): string {
  return tableOf([
    [
      'Fault',
      'Failed evaluations',
      'Slowest',
      'Stale evaluations',
      'Slowest convergence',
      'Lost writes',
      'Live nodes declared dead',
    ],
    ...chaos.rows.map((row) => [
      row.fault,
      `${row.failed} of ${count(row.evaluations)}`,
      ms(row.slowestMs),
      count(row.older),
      seconds(row.rootsEqualMs.max),
      `${row.lost} of ${count(row.acknowledged)}`,
      `${row.declaredDead}`,
    ]),
  ])
}
