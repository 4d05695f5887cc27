/** Splits items into consecutive batches, each of at most `sizeMax`. A larger item has a batch of its own. */
export function splitBySize<Item>(items: readonly Item[], sizeMax: number, measure: (item: Item) => number): Item[][] {
  const batches: Item[][] = []
  let room = -1
  for (const item of items) {
    const size = measure(item)
    if (size > room) {
      batches.push([])
      room = sizeMax
    }
    batches.at(-1)?.push(item)
    room -= size
  }
  return batches
}
