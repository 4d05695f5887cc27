import results from '../../bench/results/write-queue.json' with { type: 'json' }
import { count, ms, tableOf } from './markdown.ts'

export function writeRateTable(): string {
  return tableOf([
    ['Callers', 'Writes per second'],
    ...results.rates.map(({ callers, now }) => [callers, now].map(count)),
  ])
}

export function importWaitTable(): string {
  return tableOf([
    ['New flags', 'Import', 'Small write, mean', 'Small write, slowest', 'Switch-off, slowest'],
    ...results.imports.map(({ flags, importMs, meanMs, longestMs, switchOffMs }) => [
      count(flags),
      ...[importMs, meanMs, longestMs, switchOffMs].map(ms),
    ]),
  ])
}
