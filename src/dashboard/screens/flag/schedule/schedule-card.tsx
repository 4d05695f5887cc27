import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { clusterNow } from '../../../../base/cluster-clock.ts'
import { settingsIn } from '../../../../evaluation/model/effective-settings.ts'
import { offOf, onOf, rolledOut, servedIn } from '../../../../evaluation/model/served.ts'
import type { Flag, Rollout, ScheduleStep, Weight } from '../../../api/types.ts'
import { Button, RemoveButton } from '../../../components/button.tsx'
import { TextField } from '../../../components/fields.tsx'
import { exactTime, now, percent, weekdayTime } from '../../../components/format.ts'
import { Card } from '../../../components/layout.tsx'
import { PercentField } from '../../../components/percent-field.tsx'
import { isNarrow } from '../../../components/use-window.ts'
import { setPart } from '../../../state/drafts.ts'
import { environment, may } from '../../../state/scope.ts'
import { texts } from '../../../texts.ts'

interface StepListProps<Step> {
  readonly steps: readonly Step[]
  /** Receives the remaining steps when the user removes one. */
  readonly onChange: (steps: readonly Step[]) => void
  /** Describes what the flag does from the time of a step. */
  readonly children: (step: Step) => ComponentChildren
}

/** Lists the steps of a schedule. */
export function StepList<Step extends { readonly at: string }>({ steps, onChange, children }: StepListProps<Step>) {
  if (steps.length === 0) return null
  return (
    <ul class="steps">
      {steps.map((step, index) => (
        <li>
          <time dateTime={step.at}>{exactTime(step.at)}</time>
          {children(step)}
          {may('write') && (
            <RemoveButton label={texts.schedule.remove} onClick={() => onChange(steps.filter((_, i) => i !== index))} />
          )}
        </li>
      ))}
    </ul>
  )
}

export function sortedByTime<Step extends { readonly at: string }>(steps: readonly Step[]): readonly Step[] {
  return steps.toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at))
}

/** Replaces the steps of the rollout in the draft. */
export function setSchedule(
  { schedule: _, waitingSteps: _w, ...rollout }: Rollout,
  steps: readonly ScheduleStep[],
): void {
  setPart('fallthrough', { rollout: steps.length > 0 ? { ...rollout, schedule: sortedByTime(steps) } : rollout })
}

interface Step {
  readonly atMs: number
  /** In basis points. */
  readonly share: number
}

const height = 96
const left = 8
const dateWidth = 108

/** Shows past steps as a solid line, future ones as a dashed line, and marks the current time. */
export function TimeLine({ first, steps }: { readonly first: number; readonly steps: readonly Step[] }) {
  // The texts keep their size on phones.
  const width = isNarrow() ? 320 : 640
  const times = [now.value, ...steps.map(({ atMs }) => atMs)]
  const spanMs = Math.max(...times) - Math.min(...times) || 1
  const x = (atMs: number) => left + 60 + ((atMs - Math.min(...times)) / spanMs) * (width - 160)
  const y = (share: number) => 14 + (1 - share / 10_000) * (height - 34)
  const nowX = x(now.value)
  let path = `M${left} ${y(first)}`
  for (const { atMs, share } of steps) path += `H${x(atMs)}V${y(share)}`
  path += `H${width}`
  // Dates that would overlap the one before are only in the label.
  const dated = new Set<number>()
  let endX = Number.NEGATIVE_INFINITY
  for (const { atMs } of steps) {
    if (x(atMs) - endX < dateWidth) continue
    dated.add(atMs)
    endX = x(atMs)
  }
  const label = steps.map(({ atMs, share }) => `${exactTime(atMs)} ${percent(share)}`).join(', ')
  return (
    <svg viewBox={`0 0 ${width} ${height}`} class="timeline" role="img" aria-label={label}>
      <clipPath id="past">
        <rect width={nowX} height={height} />
      </clipPath>
      <path d={path} class="future" />
      <path d={path} class="past" clip-path="url(#past)" />
      <path d={`M${nowX} 14V${height - 14}`} class="now" />
      <text x={nowX} y="10" text-anchor="middle" class="strong">
        {texts.schedule.now}
      </text>
      {steps.map(({ atMs, share }) => (
        <>
          <circle cx={x(atMs)} cy={y(share)} r="4" class={atMs <= now.value ? 'done' : 'due'} />
          <text x={x(atMs) + 8} y={Math.max(10, y(share) - 6)}>
            {percent(share)}
          </text>
          {dated.has(atMs) && (
            <text x={x(atMs)} y={height - 2} text-anchor="middle">
              {weekdayTime(new Date(atMs).toISOString())}
            </text>
          )}
        </>
      ))}
    </svg>
  )
}

const t = texts.schedule

/** Edits the scheduled steps of a rollout. Each node applies them with its own clock. */
export function ScheduleCard({ flag, isNew }: { readonly flag: Flag; readonly isNew: boolean }) {
  const { targeting } = settingsIn(flag, environment.value)
  const held = targeting.fallthrough
  const rollout = held && 'rollout' in held ? held.rollout : undefined
  const steps = rollout?.schedule ?? []
  if (steps.length === 0 && !isNew) return null
  const shareOf = (weights: readonly Weight[]) => rolledOut(flag, { enabled: true, weights }) ?? 0
  const set = (next: readonly ScheduleStep[]) => setSchedule(rollout ?? rolloutOf(flag), next)
  return (
    <Card heading={t.heading} head={<span class="quiet ellipsis">{t.how}</span>}>
      <div class="body stack">
        {steps.length > 0 && rollout && (
          <TimeLine
            first={shareOf(rollout.weights)}
            steps={steps.map(({ at, weights }) => ({ atMs: Date.parse(at), share: shareOf(weights) }))}
          />
        )}
        <StepList steps={steps} onChange={set}>
          {({ weights }) => <b>{percent(shareOf(weights))}</b>}
        </StepList>
        {may('write') && (
          <NewStep
            key={steps.length}
            after={steps.at(-1)?.at}
            share={shareOf(steps.at(-1)?.weights ?? (rollout ?? rolloutOf(flag)).weights)}
            onAdd={(at, share) => set([...steps, { at, weights: weightsFor(rollout ?? rolloutOf(flag), flag, share) }])}
          />
        )}
      </div>
    </Card>
  )
}

interface NewStepProps {
  /** The time and the share of the last step. */
  readonly after: string | undefined
  readonly share: number
  readonly onAdd: (at: string, share: number) => void
}

const usualShares = [1_000, 2_500, 5_000]

/** Suggests the next usual share, a day after the last step. */
function NewStep({ after, share: last, onAdd }: NewStepProps) {
  const [at, setAt] = useState(() => localTime((after ? Date.parse(after) : clusterNow()) + dayMs))
  const [share, setShare] = useState(usualShares.find((one) => one > last) ?? 10_000)
  return (
    <div class="fields">
      <TextField label={t.from} type="datetime-local" value={at} onText={setAt} />
      <label class="field short">
        <span>%</span>
        <PercentField value={share} onChange={setShare} />
      </label>
      <Button disabled={at === ''} onClick={() => onAdd(new Date(at).toISOString(), share)}>
        {t.add}
      </Button>
    </div>
  )
}

const dayMs = 86_400_000

/** Returns the value of a field for date and time. */
function localTime(atMs: number): string {
  return new Date(atMs - new Date(atMs).getTimezoneOffset() * 60_000).toISOString().slice(0, 16)
}

/** Returns the current state as a rollout, to add steps to it. A flag that is off starts at 0 %. */
function rolloutOf(flag: Flag): Rollout {
  const served = servedIn(flag, environment.value, clusterNow())
  const share = served.enabled ? (rolledOut(flag, served) ?? 0) : 0
  return {
    weights: [
      { variation: onOf(flag), weight: share },
      { variation: offOf(flag), weight: 10_000 - share },
    ],
  }
}

/** Keeps the order of the variations, so that included users stay included. */
function weightsFor({ weights }: Rollout, flag: Flag, share: number): readonly Weight[] {
  const off = offOf(flag)
  return weights.map(({ variation }) => ({ variation, weight: variation === off ? 10_000 - share : share }))
}
