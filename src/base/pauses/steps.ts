/** Long-running work that yields wherever it can pause, about once per millisecond or more often. */
export type Steps<Result = void> = Iterable<unknown, Result>

/** A function that runs long work with pauses. Anything can happen during a pause, such as another write. */
export type YieldEvery = <Result>(steps: Steps<Result>) => Promise<Result>

/** Runs long work without a pause. */
export function runAtOnce<Result>(steps: Steps<Result>): Result {
  const iterator = steps[Symbol.iterator]()
  for (let step = iterator.next(); ; step = iterator.next()) if (step.done) return step.value
}

/** Like `Array.map`, with one step per item. */
export function* mapInSteps<Item, Result>(
  items: Iterable<Item>,
  map: (item: Item, index: number) => Result,
): Steps<Result[]> {
  const results: Result[] = []
  for (const item of items) {
    results.push(map(item, results.length))
    yield
  }
  return results
}

/** Like `Array.every`, with one step per item. */
export function* everyInSteps<Item>(items: Iterable<Item>, holds: (item: Item) => boolean): Steps<boolean> {
  for (const item of items) {
    if (!holds(item)) return false
    yield
  }
  return true
}

/** Sorting this many strings takes about a millisecond. */
const stringsPerStep = 2_048

/** Like `toSorted`, as a merge sort that can pause. */
export function* sortInSteps(strings: readonly string[]): Steps<string[]> {
  if (strings.length <= stringsPerStep) return strings.toSorted()
  const middle = strings.length >> 1
  const left = yield* sortInSteps(strings.slice(0, middle))
  const right = yield* sortInSteps(strings.slice(middle))
  yield
  // V8's Timsort recognizes the two sorted runs, and merges them in linear time.
  return left.concat(right).sort()
}
