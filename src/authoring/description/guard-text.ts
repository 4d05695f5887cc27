import type { Guard } from '../../evaluation/model/model.ts'
import { nameText } from './value-text.ts'

/** Describes a guard: `pause if error events increase by more than 20%`. */
export function describeGuard({ event, better = 'down', worseBy, then: action }: Guard): string {
  const direction = better === 'down' ? 'increase' : 'decrease'
  return `${action === 'off' ? 'turn off' : 'pause'} if ${nameText(event)} events ${direction}${toleranceText(worseBy)}`
}

function toleranceText(worseBy: Guard['worseBy']): string {
  if (!worseBy) return ''
  const [share, unit] = 'relative' in worseBy ? [worseBy.relative, '%'] : [worseBy.absolute, ' percentage points']
  return share === 0 ? '' : ` by more than ${Number((share * 100).toPrecision(12))}${unit}`
}
