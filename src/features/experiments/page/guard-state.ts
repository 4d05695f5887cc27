import { count } from '../../../dashboard/components/format.ts'
import type { GuardsResponse } from '../schemas.ts'
import { guardTexts as t } from './texts.ts'

/** The evidence that a variation is worse than the control of a guard. */
export type Evidence = GuardsResponse['guards'][number]

/** Returns the state of a guard as text, with the class of its badge. */
export function guardState({
  event,
  evidence,
  needed,
  fires,
  served,
  control,
}: Pick<Evidence, 'event' | 'evidence' | 'needed' | 'fires' | 'served' | 'control'>): [text: string, tone: string] {
  if (fires) return [t.fired, 'bad']
  // Each subject multiplies the evidence, so its logarithm grows linearly.
  const part = Math.log(Math.max(1, evidence)) / Math.log(needed)
  if (part >= 0.01) return [t.partly(Math.round(part * 100)), '']
  return served.x + control.x === 0 ? [t.noEvents(event), 'warn'] : [t.harmless(count(served.n + control.n)), '']
}
