import type { Histogram } from 'node:perf_hooks'

/** The number of requests up to this latency, excluding those of lower steps. */
export interface Step {
  readonly upToMs: number
  readonly requests: number
}

/** Finds one request among a billion. */
const halvings = 30

/** Returns the latencies of a histogram in microseconds as steps of 1, 2, 5, 10 …. */
export function computeDistribution(histogram: Histogram): readonly Step[] {
  const steps: Step[] = []
  let before = 0
  for (let i = 0; before < histogram.count; i++) {
    const upToUs = ([1, 2, 5][i % 3] as number) * 10 ** Math.floor(i / 3)
    const upTo = countUpTo(histogram, upToUs)
    if (upTo > 0) steps.push({ upToMs: upToUs / 1_000, requests: upTo - before })
    before = upTo
  }
  return steps
}

/** Finds the percentile of a value by bisection, because Node's histogram returns only the value of a percentile. */
function countUpTo(histogram: Histogram, us: number): number {
  if (histogram.max <= us) return histogram.count
  if (histogram.min > us) return 0
  let low = 0
  let high = 100
  for (let i = 0; i < halvings; i++) {
    const middle = (low + high) / 2
    if (histogram.percentile(middle) <= us) low = middle
    else high = middle
  }
  return Math.round((low / 100) * histogram.count)
}
