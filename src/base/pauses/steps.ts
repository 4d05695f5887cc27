/** Long work, which yields wherever it can pause: at least about once per millisecond. */
export type Steps<Result = void> = Iterable<unknown, Result>

/** A function that runs long work with pauses. Anything can happen during a pause, such as another write. */
export type YieldEvery = <Result>(steps: Steps<Result>) => Promise<Result>

/** Runs long work without a pause. */
export function runAtOnce<Result>(steps: Steps<Result>): Result {
  const iterator = steps[Symbol.iterator]()
  for (let step = iterator.next(); ; step = iterator.next()) if (step.done) return step.value
}
