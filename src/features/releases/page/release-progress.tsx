import { findRelease, sumPercentage } from '../../../authoring/releases/plan.ts'
import { releaseState } from '../../../authoring/releases/states.ts'
import { buildApiPath } from '../../../dashboard/api/client.ts'
import { Button } from '../../../dashboard/components/button.tsx'
import { formatExactTime, now, percent } from '../../../dashboard/components/format.ts'
import { NotLoaded } from '../../../dashboard/components/states.tsx'
import { switchingOff } from '../../../dashboard/flags/switch.tsx'
import type { FlagProps } from '../../../dashboard/page-feature.ts'
import { Steps } from '../../../dashboard/screens/rollouts/running.tsx'
import { environment, hasPermission, namespace } from '../../../dashboard/state/scope.ts'
import { useResponse } from '../../../dashboard/state/use-response.ts'
import { texts } from '../../../dashboard/texts.ts'
import type { Release, Rollout, Weight } from '../../../evaluation/model/model.ts'
import { listPendingSteps } from '../../../evaluation/model/pending-steps.ts'
import { findDefaultRollout, listRunningRollouts, resolveWeights } from '../../../evaluation/model/served.ts'
import { toBasisPoints } from '../../../evaluation/model/values/percentage.ts'
import type { GuardFinding } from '../model/guard-findings.ts'
import type { MetricStatus } from '../model/metric-reading.ts'
import { waitingText } from '../model/release-text.ts'
import type { GuardsResponse } from '../schemas.ts'
import { MetricCharts } from './metric-chart.tsx'
import { RateChart } from './rate-chart.tsx'
import { Resume } from './release.tsx'
import { metricTexts, releaseTexts, progressTexts as t } from './texts.ts'

const tones = { running: 'accent', waiting: 'warn', suspended: '', paused: 'warn', stopped: 'bad', finished: 'ok' }

/** Shows where a release stands, what it waits for and whether it is healthy, next to its controls. */
export function ReleaseProgress({ flag }: FlagProps) {
  const rollout = findDefaultRollout(flag, environment.value)
  const release = findRelease(rollout)
  return rollout && release ? (
    <Progress key={environment.value} flag={flag} rollout={rollout} release={release} />
  ) : null
}

interface ReleaseProps {
  readonly rollout: Rollout
  readonly release: Release
}

function Progress({ flag, rollout, release }: FlagProps & ReleaseProps) {
  const name = environment.value
  const scope = { namespace: namespace.value, environment: name }
  const { body, problem } = useResponse<GuardsResponse>(
    `${buildApiPath('flags', flag.key)}/guards`,
    scope,
    `${flag.version} ${now.value}`,
  )
  const { guards = [], metrics = [], rates = [], waiting } = body ?? {}
  const watched = metrics.filter(({ state }) => state !== 'inactive')
  const state = releaseState(flag, name, now.value) ?? 'finished'
  const isOverdue = waiting !== undefined && waiting.lacks.length > 0 && Date.parse(waiting.until) <= now.value
  const shown = isOverdue ? 'waiting' : state
  const [running] = listRunningRollouts([flag], name, now.value)
  const formatShare = (weights: readonly Weight[]) => percent(toBasisPoints(sumPercentage(weights, release.variation)))
  const silent =
    release.minEvents && waiting ? guards.find(({ served, control }) => served.x + control.x === 0) : undefined
  return (
    <section class="body release" aria-label={t.heading}>
      <div class="release-head">
        <b>{t.heading}</b>
        <span class={`badge ${tones[shown]}`}>{t.states[shown]}</span>
        {(running || watched.length > 0) && body && <Health findings={guards} metrics={watched} />}
        <span class="grow" />
        <span class="share">
          {running && <Steps running={running} />}
          {(state === 'paused' || state === 'stopped') && <Resume flag={flag} environment={name} />}
          {running && hasPermission('write') && (
            <Button look="danger" onClick={() => (switchingOff.value = { flag, environment: name })}>
              {t.killSwitch}
            </Button>
          )}
        </span>
      </div>
      <Timeline rollout={rollout} release={release} tone={tones[shown]} />
      <p>
        {t.summaries[waiting ? 'running' : state](formatShare(resolveWeights({ rollout }, now.value)))}{' '}
        {running?.next?.at &&
          !waiting &&
          t.scheduled(formatShare(running.next.weights), formatExactTime(running.next.at))}
        {running?.next &&
          waiting &&
          texts.rollouts.waiting(formatShare(running.next.weights), waitingText(waiting, now.value, formatExactTime))}
      </p>
      {silent && <p class="note">{releaseTexts.testEvent(silent.event)}</p>}
      <NotLoaded what="guards" problem={problem} />
      {rates.map((curve) => (
        <RateChart key={curve.event} {...curve} />
      ))}
      {release.stopIf && <MetricCharts flag={flag} />}
    </section>
  )
}

interface HealthProps {
  readonly findings: readonly GuardFinding[]
  readonly metrics: readonly MetricStatus[]
}

function Health({ findings, metrics }: HealthProps) {
  if (findings.length + metrics.length === 0) return <span class="badge">{t.unguarded}</span>
  const tone = judgeHealth({ findings, metrics })
  if (tone === 'ok' && metrics.some(({ value }) => value === undefined))
    return <span class="badge warn">{metricTexts.unknown}</span>
  return <span class={`badge ${tone}`}>{t.health[tone]}</span>
}

function judgeHealth({ findings, metrics }: HealthProps): keyof typeof t.health {
  const states = metrics.map(({ state }) => state)
  if (states.includes('breached') || findings.some(({ evidence, needed }) => evidence >= needed)) return 'bad'
  // Evidence multiplies, so its square root is halfway to a stop.
  if (states.includes('suspect') || findings.some(({ evidence, needed }) => evidence ** 2 >= needed)) return 'warn'
  return metrics.length > 0 || findings.some(({ served, control }) => served.x + control.x > 0) ? 'ok' : ''
}

function Timeline({ rollout, release: { variation, percentages }, tone }: ReleaseProps & { readonly tone: string }) {
  const current = sumPercentage(resolveWeights({ rollout }, now.value), variation)
  const pending = listPendingSteps(rollout, now.value).map(({ at, weights }) => ({
    percentage: sumPercentage(weights, variation),
    note: at && formatExactTime(at),
  }))
  const planned = percentages
    .filter((percentage) => percentage > current)
    .map((percentage) => ({ percentage, note: '' }))
  const done = percentages
    .filter((percentage) => percentage < current)
    .map((percentage) => ({ percentage, note: t.done }))
  const steps = [...done, { percentage: current, note: t.current }, ...(pending.length > 0 ? pending : planned)]
  return (
    <ol class="release-steps" data-tone={tone} aria-label={t.steps}>
      {steps.map(({ percentage, note }, index) => (
        <li
          class={index <= done.length ? 'reached' : undefined}
          aria-current={index === done.length ? 'step' : undefined}
        >
          <b>{percent(toBasisPoints(percentage))}</b>
          <span class="quiet">{note}</span>
        </li>
      ))}
    </ol>
  )
}
