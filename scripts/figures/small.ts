import small from '../../bench/results/small.json' with { type: 'json' }
import { count, seconds, tableOf } from './markdown.ts'

const { alone, mesh } = small

/** What a small machine needs, and what a node writes to its card. */
export function smallTable(): string {
  return tableOf([
    ['Node with 512 MB and a quarter of a core', 'Start', 'Memory'],
    ...([1_000, 10_000] as const).map((flags) => {
      const { startMs, rssMb } = alone[`512 MB, ${flags} flags`]
      return [`${count(flags)} flags of 1 KB`, seconds(startMs), `${Math.round(rssMb)} MB`]
    }),
  ])
}

/** A few minutes are too short for an idle node, which saves once an hour. */
export function wearTable(): string {
  const { flushesPerHour, writtenGbPerYear, sentMbPerDay } = mesh.busy
  return tableOf([
    ['One of three nodes', 'Flushes', 'Written', 'Sent'],
    [
      'with this setting, five evaluations per second, and a change per minute at another node',
      `${flushesPerHour} per hour`,
      `${writtenGbPerYear} GB per year`,
      `${Math.round(sentMbPerDay)} MB per day`,
    ],
  ])
}
