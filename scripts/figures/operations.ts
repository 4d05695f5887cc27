import operations from '../../bench/results/operations.json' with { type: 'json' }
import { ms, tableOf } from './markdown.ts'

const goalMs = 50

/** Lists the operations that block the event loop for longer than the goal. */
export function operationsTable(): string {
  const all = Object.entries(operations.blocked)
  const slow = all.filter(([, blocked]) => blocked.ms > goalMs).sort(([, a], [, b]) => b.ms - a.ms)
  const rejected = all.filter(([, { status }]) => status >= 400)
  return [
    tableOf([['Operation', 'Blocks for'], ...slow.map(([name, blocked]) => [name, ms(blocked.ms)])]),
    `The other ${all.length - slow.length} operations stay within ${goalMs} ms. The node rejected ${rejected.length} of the benchmark's requests, so those only measure an error response. Machine: ${operations.machine}.`,
  ].join('\n\n')
}
