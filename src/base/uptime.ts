/** Wall clock times. */
export type Period = readonly [fromMs: number, untilMs: number]

/** A shorter gap can come from clock skew or a delayed answer. */
const gapMsMin = 2_000
/** So that the periods fit into one datagram. Beyond this, the oldest outages are forgotten. */
const periodsMax = 24

/** The periods in which at least one node of the cluster was serving flags, as far as this node knows. */
export class Uptime {
  #periods: readonly Period[]
  #servingSinceMs: number | undefined

  constructor(stored: readonly Period[] = []) {
    this.#periods = unite(stored)
  }

  get isServing(): boolean {
    return this.#servingSinceMs !== undefined
  }

  startServing(nowMs: number): void {
    this.#servingSinceMs ??= Math.floor(nowMs)
  }

  add(periods: readonly Period[]): void {
    this.#periods = unite([...this.#periods, ...periods])
  }

  list(nowMs: number): readonly Period[] {
    const sinceMs = this.#servingSinceMs
    return sinceMs === undefined ? this.#periods : unite([...this.#periods, [sinceMs, Math.floor(nowMs)]])
  }
}

export function includesTime(periods: readonly Period[], atMs: number): boolean {
  return periods.some(([fromMs, untilMs]) => fromMs <= atMs && atMs <= untilMs)
}

export function isPeriod(value: unknown): value is Period {
  return Array.isArray(value) && value.length === 2 && value.every(Number.isFinite) && value[0] <= value[1]
}

function unite(periods: readonly Period[]): readonly Period[] {
  const united: [number, number][] = []
  for (const [fromMs, untilMs] of periods.filter(isPeriod).sort(([a], [b]) => a - b)) {
    const last = united.at(-1)
    if (last && fromMs - last[1] < gapMsMin) last[1] = Math.max(last[1], untilMs)
    else united.push([fromMs, untilMs])
  }
  const oldest = united.splice(0, united.length - periodsMax + 1).flat()
  return oldest.length > 0 ? [[Math.min(...oldest), Math.max(...oldest)], ...united] : united
}
