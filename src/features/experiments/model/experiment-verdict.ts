import type { EventReport, ExperimentReport, VariationReport } from './experiment-report.ts'
import { outcomesMin, subjectsMin } from './statistics/difference.ts'

/** Behavior differs between days of the week, so shorter experiments get a warning. */
const weekMs = 7 * 86_400_000

/** Returns the result of the first event as a sentence, for readers without knowledge of statistics. */
export function describeVerdict(report: Omit<ExperimentReport, 'verdict'>, runningMs: number): string {
  const { events, control, sampleRatio, subjects } = report
  const [event] = events
  if (subjects === 0 || !event) return 'No user has received a variation yet.'
  if (sampleRatio.mismatch)
    return 'The result is unreliable: the numbers of users do not match the percentages, so the data of some users is missing.'
  const others = event.variations.filter(({ variation }) => variation !== control)
  const known = others.filter(({ difference }) => difference !== undefined)
  if (known.length === 0)
    return `Not enough data yet: each variation needs ${subjectsMin} users, and all together ${outcomesMin} with "${event.name}"${event.kind === 'conversion' ? ` and ${outcomesMin} without` : ''}.`
  const sign = event.better === 'up' ? 1 : -1
  const proven = known
    .filter(isProven)
    .toSorted((a, b) => sign * ((b.difference?.estimate ?? 0) - (a.difference?.estimate ?? 0)))
  const open = known.filter((variation) => !isProven(variation))
  if (proven.length === 0)
    return `No significant difference in "${event.name}" yet. If there is one, it is at most ${largest(open, event)}.`
  const sentences = proven.map((variation) => describeDifference(variation, event, control))
  if (open.length > 0)
    sentences.push(
      `No significant difference for ${formatNames(open)} yet. If there is one, it is at most ${largest(open, event)}.`,
    )
  const unknown = others.filter(({ difference }) => difference === undefined)
  if (unknown.length > 0) sentences.push(`Not enough data for ${formatNames(unknown)} yet.`)
  if (runningMs < weekMs) sentences.push('The experiment has not covered all days of a week yet.')
  return sentences.join(' ')
}

function isProven({ difference }: VariationReport): boolean {
  return difference !== undefined && (difference.low > 0 || difference.high < 0)
}

function describeDifference({ variation, difference }: VariationReport, event: EventReport, control: string): string {
  const { low = 0, high = 0 } = difference ?? {}
  const isHigher = low > 0
  const [least, most] = isHigher ? [low, high] : [-high, -low]
  const isBetter = isHigher === (event.better === 'up')
  const amount = `${round(least, event)} to ${withUnit(most, event, isHigher ? 'higher' : 'lower')}`
  return `"${variation}" is ${isBetter ? 'better' : 'worse'} than "${control}": "${event.name}" is ${amount}.`
}

/** Returns the largest difference that the data does not exclude. */
function largest(variations: readonly VariationReport[], event: EventReport): string {
  const limits = variations.map(({ difference }) => Math.max(-(difference?.low ?? 0), difference?.high ?? 0))
  return withUnit(Math.max(...limits), event)
}

function withUnit(value: number, event: EventReport, direction = ''): string {
  const [unit, suffix] = event.kind === 'conversion' ? ['points', ''] : ['', 'per user']
  return [round(value, event), unit, direction, suffix].filter((part) => part !== '').join(' ')
}

/** Rounds to percentage points for shares, and to plain numbers for means. */
function round(value: number, { kind }: EventReport): number {
  return Number((kind === 'conversion' ? value * 100 : value).toPrecision(2))
}

function formatNames(variations: readonly VariationReport[]): string {
  return variations.map(({ variation }) => `"${variation}"`).join(' and ')
}
