/** The evaluations of a variation in a period. */
export interface Counted {
  readonly from: string
  readonly to: string
  readonly variation: string
  readonly count: number
}

export interface Bar {
  readonly fromMs: number
  readonly toMs: number
  readonly total: number
  readonly counts: ReadonlyMap<string, number>
}

const hourMs = 3_600_000
const dayHours = 24

/**
 * Returns the start of each of the last `hours` hours, and the end of the last one, which is the current hour. Returns
 * local days instead if there are more than 24 hours.
 */
export function computeBoundaries(hours: number, nowMs: number): readonly number[] {
  if (hours <= dayHours) {
    const end = (Math.floor(nowMs / hourMs) + 1) * hourMs
    return Array.from({ length: hours + 1 }, (_, index) => end - (hours - index) * hourMs)
  }
  const days = hours / dayHours
  const now = new Date(nowMs)
  return Array.from({ length: days + 1 }, (_, index) =>
    new Date(now.getFullYear(), now.getMonth(), now.getDate() + 1 - days + index).getTime(),
  )
}

/** Adds each count to the bar that contains the middle of its period. Nodes count old evaluations by days in UTC. */
export function buildBars(counts: readonly Counted[], boundaries: readonly number[]): readonly Bar[] {
  const bars = boundaries.slice(1).map((toMs, index) => {
    return { fromMs: boundaries[index] as number, toMs, total: 0, counts: new Map<string, number>() }
  })
  for (const { from, to, variation, count } of counts) {
    const middleMs = (Date.parse(from) + Date.parse(to)) / 2
    const bar = bars.find(({ fromMs, toMs }) => fromMs <= middleMs && middleMs < toMs)
    if (!bar) continue
    bar.total += count
    bar.counts.set(variation, (bar.counts.get(variation) ?? 0) + count)
  }
  return bars
}
