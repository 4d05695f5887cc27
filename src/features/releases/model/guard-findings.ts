import { formatName } from '../../../authoring/description/format-value.ts'
import { joinWithAnd, pluralize } from '../../../authoring/description/words.ts'
import { findSimilarEvent } from '../../../evaluation/model/values/similar-names.ts'

/** Users with a variation (`n`), and those of them with an event (`x`). */
interface Outcomes {
  readonly n: number
  readonly x: number
}

/** What a guard has observed for one variation. */
export interface GuardFinding {
  readonly event: string
  readonly variation: string
  readonly against: string
  readonly served: Outcomes
  readonly control: Outcomes
  readonly evidence: number
  readonly needed: number
  readonly enough: boolean
  readonly fires: boolean
}

/** Returns how close a guard is to stopping a rollout, in a few words. `isAlarming` marks a probable regression. */
export function describeGuardState(finding: GuardFinding): { readonly text: string; readonly isAlarming: boolean } {
  const { event, served, control, evidence, needed, enough, fires } = finding
  if (fires) return { text: 'Triggered', isAlarming: true }
  // Each user multiplies the evidence, so its logarithm grows linearly.
  const part = Math.min(1, Math.log(Math.max(1, evidence)) / Math.log(needed))
  if (part >= 0.01 && enough)
    return { text: `${Math.round(part * 100)}% of the evidence for a stop`, isAlarming: part >= 0.5 }
  const users = pluralize(served.n + control.n, 'user')
  const text =
    served.n + control.n === 0
      ? 'No data yet'
      : served.x + control.x === 0
        ? `No ${event} event among ${users}`
        : enough
          ? `No regression among ${users}`
          : `Too little data to decide, after ${users}`
  return { text, isAlarming: false }
}

/** Names a finding among those of its rollout: `error`, or `error with large` if several variations are guarded. */
export function findingName({ event, variation }: GuardFinding, all: readonly GuardFinding[]): string {
  return all.some((other) => other.variation !== variation) ? `${event} with ${variation}` : event
}

/** Compares the rates: `error rate: 23% with on (128 of 556), 2.9% with off (38 of 1,300)`. */
export function describeRates(finding: Pick<GuardFinding, 'event' | 'variation' | 'against' | 'served' | 'control'>) {
  const { event, variation, against, served, control } = finding
  const rate = ({ n, x }: Outcomes) => `${n === 0 ? 0 : Number(((100 * x) / n).toPrecision(2))}%`
  const counts = ({ n, x }: Outcomes) => `(${x.toLocaleString('en')} of ${n.toLocaleString('en')})`
  return `${event} rate: ${rate(served)} with ${variation} ${counts(served)}, ${rate(control)} with ${against} ${counts(control)}`
}

/** Events that a warning offers instead. */
const offeredEventsMax = 5

/** Warns of a guard whose event is not among those that have arrived. Returns undefined if it is. */
export function unreportedEventText(event: string, environment: string, arrived: readonly string[]) {
  if (arrived.includes(event)) return undefined
  const similar = findSimilarEvent(arrived, event)
  const isFew = arrived.length > 0 && arrived.length <= offeredEventsMax
  const others = isFew ? ` Applications report ${joinWithAnd(arrived.map(formatName))}.` : ''
  const advice = similar ? `Did you mean ${formatName(similar)}?` : `Report it with track() or POST /track.${others}`
  return `No application has reported the event ${formatName(event)} in ${environment}, and the guard cannot act without it. ${advice}`
}
