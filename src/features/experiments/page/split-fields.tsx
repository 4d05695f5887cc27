import type { Flag, Weight } from '../../../dashboard/api/types.ts'
import { PercentField } from '../../../dashboard/components/percent-field.tsx'
import { Variation } from '../../../dashboard/flags/variation.tsx'
import { environment } from '../../../dashboard/state/scope.ts'
import { totalWeight } from '../model/plan-start.ts'
import { experimentTexts as t } from './texts.ts'

interface SplitFieldsProps {
  readonly flag: Flag
  readonly weights: readonly Weight[]
  readonly onChange: (weights: readonly Weight[]) => void
}

/** Asks for each variation's percentage. With two variations, the other one gets the rest. */
export function SplitFields({ flag, weights, onChange }: SplitFieldsProps) {
  function setWeight(index: number, weight: number): void {
    const balanced = weights.length === 2 ? weights.map((one) => ({ ...one, weight: totalWeight - weight })) : weights
    onChange(balanced.map((one, i) => (i === index ? { ...one, weight } : one)))
  }
  return (
    <fieldset class="metric experiment-split">
      <legend>{t.split(environment.value)}</legend>
      {weights.map(({ variation, weight }, index) => (
        <div class="field">
          <Variation flag={flag} name={variation} />
          <PercentField label={t.share(variation)} value={weight} onChange={(next) => setWeight(index, next)} />
        </div>
      ))}
    </fieldset>
  )
}

/** Returns why an experiment cannot use this split, if it cannot. */
export function checkSplit(weights: readonly Weight[], control: string): string | undefined {
  if (weights.reduce((sum, { weight }) => sum + weight, 0) !== totalWeight) return t.wrongTotal
  const served = weights.filter(({ weight }) => weight > 0).map(({ variation }) => variation)
  return served.length > 1 && served.includes(control) ? undefined : t.needsUsers(control)
}
