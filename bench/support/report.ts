import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { cpus, loadavg } from 'node:os'
import { join } from 'node:path'

/** Describes the machine, for published figures. */
export function machine(): string {
  return `${cpus().length} x ${cpus()[0]?.model}, Node ${process.version}`
}

/** Returns the p-th percentile (0-100) by nearest rank, or NaN for an empty list. */
export function percentile(values: readonly number[], p: number): number {
  const sorted = [...values].sort((a, b) => a - b)
  return sorted[Math.max(0, Math.ceil((p / 100) * sorted.length) - 1)] ?? Number.NaN
}

/** Returns the median of each figure, so that a slow moment of the machine has little effect. */
export function medians<Figures extends object>(rounds: readonly Figures[]): Figures {
  const names = Object.keys(rounds[0] as Figures) as (keyof Figures)[]
  const median = (name: keyof Figures) =>
    percentile(
      rounds.map((round) => Number(round[name])),
      50,
    )
  return Object.fromEntries(names.map((name) => [name, median(name)])) as Figures
}

/** Returns p50, p99 and max, rounded to a tenth. */
export function spread(values: readonly number[]): { p50: number; p99: number; max: number } {
  return { p50: tenth(percentile(values, 50)), p99: tenth(percentile(values, 99)), max: tenth(Math.max(...values)) }
}

export function tenth(value: number): number {
  return Math.round(value * 10) / 10
}

/**
 * The load average of the last minute before the benchmark. A high value means that other processes affect the figures.
 */
export const loadBefore = tenth(loadavg()[0] ?? 0)

/** Returns the ticks in which the processors have worked, and those in which the host has kept them waiting. */
function ticks(): { readonly busy: number; readonly stolen: number } {
  const line = existsSync('/proc/stat') ? readFileSync('/proc/stat', 'latin1').split('\n')[0] : undefined
  const [user = 0, nice = 0, system = 0, _idle, _disk, irq = 0, softIrq = 0, stolen = 0] =
    line?.split(/ +/).slice(1).map(Number) ?? []
  return { busy: user + nice + system + irq + softIrq, stolen }
}

const ticksBefore = ticks()

/** The share of the wanted processor time that the host of a virtual machine gave to others during the benchmark. */
function stolenPercent(): number {
  const { busy, stolen } = ticks()
  const lost = stolen - ticksBefore.stolen
  return lost > 0 ? tenth((100 * lost) / (lost + busy - ticksBefore.busy)) : 0
}

/** Returns the result with the description of the machine. `npm run bench -- --save` also stores it in `results/`. */
export function keep(name: string, result: object): string {
  const conditions = { machine: machine(), loadBefore, stolenPercent: stolenPercent(), at: new Date().toISOString() }
  const text = JSON.stringify({ ...result, ...conditions }, null, 2)
  if (process.env.BENCH_SAVE) writeFileSync(join(process.env.BENCH_SAVE, `${name}.json`), `${text}\n`)
  return text
}

/** Prints the result, and stores it with `--save`. */
export function publish(name: string, result: object): void {
  console.log(keep(name, result))
}
