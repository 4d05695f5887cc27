import shapes from '../../bench/results/shapes.json' with { type: 'json' }
import visitors from '../../bench/results/visitors.json' with { type: 'json' }
import { count, tableOf } from './markdown.ts'

interface ShapeResult {
  readonly label: string
  readonly us: number
  readonly mainUs: number
  readonly threads: number
  readonly bytes: number
  readonly times?: number
  readonly of?: string
}

const results: Readonly<Record<string, ShapeResult>> = shapes.results
const isSize = (name: string) =>
  /^(?:bare|one|five|fiveBrowser|preflight|bareAll|all|allBrowser|plain10000?)$/.test(name)

/** Lists the cost of a request by its number of flags. */
export function sizesTable(): string {
  const shown = Object.entries(results).filter(([name]) => isSize(name))
  return tableOf([
    ['Request', 'CPU time', 'Response bytes'],
    ...shown.map(([, { label, us, bytes }]) => [label, `${us} us`, count(bytes)]),
  ])
}

/** Lists the cost of all requests, with the ratios that guide tuning. */
export function shapesTable(): string {
  return tableOf([
    ['Request', 'CPU time', 'Bytes', 'Ratio', 'Compared with'],
    ...Object.values(results).map(({ label, us, mainUs, threads, bytes, times, of = '' }) => [
      label,
      threads > 1 ? `${us} us (main thread: ${mainUs})` : `${us} us`,
      count(bytes),
      times?.toFixed(2) ?? '',
      results[of]?.label ?? '',
    ]),
  ])
}

export function visitorsTable(): string {
  const { peakMbByMinute: peaks } = visitors
  return tableOf([
    ['Minute', ...peaks.map((_, index) => String(index + 1))],
    [`Peak MB, with ${count(visitors.visitors)} visitors in total`, ...peaks.map(String)],
  ])
}
