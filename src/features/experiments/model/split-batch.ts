import { trackedEventsMax } from '../../../base/limits.ts'

const goldenRatio = (1 + Math.sqrt(5)) / 2

/**
 * Splits a batch that is too large to count without a pause, as other vendors' SDKs can send. Multiples of the golden
 * ratio spread evenly and never repeat, so each part is a fair sample even if the batch is sorted or alternates.
 */
export function splitBatch<Item>(items: readonly Item[]): Iterable<readonly Item[]> {
  const parts = Math.ceil(items.length / trackedEventsMax)
  return Map.groupBy(items, (_, index) => Math.floor(((index * goldenRatio) % 1) * parts)).values()
}
