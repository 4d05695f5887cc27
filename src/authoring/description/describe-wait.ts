import type { WaitingSteps } from '../../evaluation/model/model.ts'
import { pluralize } from './words.ts'

const units = { week: 604_800_000, day: 86_400_000, hour: 3_600_000, minute: 60_000, second: 1_000 }

/** Formats a duration in its largest whole unit: `90 minutes`, `2 hours`. */
export function formatInterval(ms: number): string {
  const [unit, unitMs] = Object.entries(units).find(([, length]) => ms % length === 0) ?? ['second', units.second]
  return pluralize(ms / unitMs, unit)
}

/** `after 1 hour and 200 users` */
export function describeWait({ everyMs, minUsers }: WaitingSteps): string {
  return `after ${formatInterval(everyMs)}${minUsers > 0 ? ` and ${pluralize(minUsers, 'user')}` : ''}`
}
