import { useState } from 'preact/hooks'
import { clusterNow } from '../../../../base/cluster-clock.ts'
import { settingsIn } from '../../../../evaluation/model/effective-settings.ts'
import { servedIn } from '../../../../evaluation/model/served.ts'
import type { Flag, ScheduleStep, Weight } from '../../../api/types.ts'
import { Button } from '../../../components/button.tsx'
import { TextField } from '../../../components/fields.tsx'
import { percent } from '../../../components/format.ts'
import { Card } from '../../../components/layout.tsx'
import { PercentField } from '../../../components/percent-field.tsx'
import { Division } from '../../../flags/variation.tsx'
import { environment, may } from '../../../state/scope.ts'
import { taskTexts } from '../../../texts/tasks.ts'
import { texts } from '../../../texts.ts'
import { StepList, setSchedule } from './schedule-card.tsx'

const t = texts.schedule

/** Edits the scheduled percentages of a flag with three or more variations. */
export function WeightsScheduleCard({ flag, isNew }: { readonly flag: Flag; readonly isNew: boolean }) {
  const { fallthrough } = settingsIn(flag, environment.value).targeting
  const rollout =
    fallthrough && 'rollout' in fallthrough
      ? fallthrough.rollout
      : { weights: allWeights(flag, servedIn(flag, environment.value, clusterNow()).weights) }
  const steps = rollout.schedule ?? []
  if (steps.length === 0 && !isNew) return null
  const set = (next: readonly ScheduleStep[]) => setSchedule(rollout, next)
  return (
    <Card heading={t.heading} head={<span class="quiet ellipsis">{t.how}</span>}>
      <div class="body stack">
        <StepList steps={steps} onChange={set}>
          {({ weights }) => (
            <>
              <Division flag={flag} weights={weights} />
              <span>{weights.map(({ variation, weight }) => `${variation} ${percent(weight)}`).join(', ')}</span>
            </>
          )}
        </StepList>
        {may('write') && (
          <NewStep weights={allWeights(flag, rollout.weights)} onAdd={(step) => set([...steps, step])} />
        )}
      </div>
    </Card>
  )
}

interface NewStepProps {
  readonly weights: readonly Weight[]
  readonly onAdd: (step: ScheduleStep) => void
}

/** Fields for the time and the percentage of each variation. */
function NewStep({ weights: start, onAdd }: NewStepProps) {
  const [at, setAt] = useState('')
  const [weights, setWeights] = useState(start)
  const sum = weights.reduce((total, { weight }) => total + weight, 0)
  return (
    <div class="fields">
      <TextField label={t.from} type="datetime-local" value={at} onText={setAt} />
      {weights.map(({ variation, weight }) => (
        <label class="field short">
          <span>{variation} (%)</span>
          <PercentField
            value={weight}
            onChange={(next) =>
              setWeights(weights.map((one) => (one.variation === variation ? { variation, weight: next } : one)))
            }
          />
        </label>
      ))}
      <Button disabled={at === ''} onClick={() => sum === 10_000 && onAdd({ at: new Date(at).toISOString(), weights })}>
        {t.add}
      </Button>
      {sum !== 10_000 && <small class="bad-t">{taskTexts.faults.sum(sum / 100)}</small>}
    </div>
  )
}

/** Returns the weights of all variations. Those of the rollout come first, so that included users stay included. */
function allWeights(flag: Flag, weights: readonly Weight[]): readonly Weight[] {
  const missing = Object.keys(flag.variations).filter((name) => !weights.some(({ variation }) => variation === name))
  return [...weights, ...missing.map((variation) => ({ variation, weight: 0 }))]
}
