import turns from '../../bench/results/turns.json' with { type: 'json' }
import { count, ms, tableOf } from './markdown.ts'

/** The cost of turns. Each result has two sides, and the second one is this release. */
export function turnsTable(): string {
  const medians = (sides: typeof turns.near) => sides.map(({ p50 }) => ms(p50))
  const rows = [
    ['Round-robin writes', 'Without turns', 'Measured'],
    [`Per second, 3 nodes and ${turns.callers} callers`, ...turns.throughput.perSecond.map(count)],
    ['Median time, 3 nodes', ...medians(turns.near)],
    ['Median time, 3 nodes with round trips of 40 ms', ...medians(turns.apart)],
    ['Median time, 6 nodes in 3 regions with round trips of 80 and 150 ms', ...medians(turns.regions)],
    [`Median time, ${turns.nodes} nodes`, ...medians(turns.large)],
    ['The first write after a crash', ...turns.crash.map(({ firstMs }) => ms(firstMs))],
    ['The slowest of the next 20 writes', ...turns.crash.map(({ laterMs }) => ms(laterMs))],
  ]
  return tableOf(rows.map((row) => row.toSpliced(1, 1)))
}
