import { trackedEventsMax } from '../../../base/limits.ts'

const goldenRatio = (1 + Math.sqrt(5)) / 2

/**
 * Shuffles a batch, and splits it into parts that are small enough to count without a pause. Peers receive it piece by
 * piece, so any stretch of it must be a fair sample. Multiples of the golden ratio spread evenly and never repeat, so
 * this holds even if the batch is sorted by variation or alternates.
 */
export function* splitBatch<Item>(items: readonly Item[]): Iterable<readonly Item[]> {
  const parts = Math.ceil(items.length / trackedEventsMax)
  const position = (index: number) => (index * goldenRatio) % 1
  for (const indexes of Map.groupBy(items.keys(), (index) => Math.floor(position(index) * parts)).values())
    yield indexes.sort((a, b) => position(a) - position(b)).map((index) => items[index] as Item)
}
