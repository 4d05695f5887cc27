import { experimentTexts as t } from './texts.ts'

export interface Interval {
  readonly low: number
  readonly high: number
}

export interface Result {
  readonly variation: string
  readonly subjects: number
  readonly estimate: number
  /** The difference to the control. Absent for the control, and if there are too few subjects. */
  readonly difference?: Interval & { readonly estimate: number }
}

export interface OutcomeEvent {
  readonly name: string
  readonly kind: 'conversion' | 'value' | 'count'
  readonly better: 'up' | 'down'
  readonly variations: readonly Result[]
}

/** Rounds to three significant digits. */
function round(value: number): number {
  return Number(value.toPrecision(3))
}

/** `94%`, or `12.3` */
export function formatEstimate({ kind }: Pick<OutcomeEvent, 'kind'>, value: number): string {
  return kind === 'conversion' ? `${round(value * 100)}%` : String(round(value))
}

/** `+42`, with percentage points for conversions */
export function formatSigned({ kind }: Pick<OutcomeEvent, 'kind'>, value: number): string {
  const shown = round(kind === 'conversion' ? value * 100 : value)
  return shown > 0 ? `+${shown}` : String(shown).replace('-', '−')
}

/** `+42 points`, or `+1.2` */
export function formatDifference(event: Pick<OutcomeEvent, 'kind'>, value: number): string {
  return formatSigned(event, value) + (event.kind === 'conversion' ? ` ${t.points}` : '')
}

/** Returns 1 if significantly better than the control, -1 if significantly worse, and 0 without enough evidence. */
export function classifySignificance(
  { better }: Pick<OutcomeEvent, 'better'>,
  difference: Interval | undefined,
): -1 | 0 | 1 {
  if (!difference || (difference.low <= 0 && difference.high >= 0)) return 0
  return difference.low > 0 === (better === 'up') ? 1 : -1
}

export interface Winner {
  readonly best: Result
  /** The result that it is compared with. */
  readonly other: Result
  readonly difference: Interval & { readonly estimate: number }
}

/** Returns the variation that is significantly better than the control, or the control if all others are worse. */
export function findWinner(event: OutcomeEvent, control: string): Winner | undefined {
  const held = event.variations.find(({ variation }) => variation === control)
  const others = event.variations.filter(({ variation }) => variation !== control)
  const size = ({ difference }: Result) => Math.abs(difference?.estimate ?? 0)
  const better = others
    .filter(({ difference }) => classifySignificance(event, difference) > 0)
    .sort((a, b) => size(b) - size(a))
  const worse = others
    .filter(({ difference }) => classifySignificance(event, difference) < 0)
    .sort((a, b) => size(a) - size(b))
  const [best] = better
  if (held && best?.difference) return { best, other: held, difference: best.difference }
  const [other] = worse
  if (!held || !other?.difference || worse.length < others.length) return undefined
  const { low, high, estimate } = other.difference
  return { best: held, other, difference: { low: -high, high: -low, estimate: -estimate } }
}
