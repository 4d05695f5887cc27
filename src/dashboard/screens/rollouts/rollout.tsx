import { useLayoutEffect } from 'preact/hooks'
import { useRoute } from 'preact-iso/router'
import { describeNextStep, describeShares } from '../../../authoring/description/settings-text.ts'
import type { PendingStep } from '../../../evaluation/model/pending-steps.ts'
import {
  findDefaultRollout,
  findRolloutShare,
  listRunningRollouts,
  type RunningRollout,
} from '../../../evaluation/model/served.ts'
import type { Flag, Rollout } from '../../api/types.ts'
import { formatExactTime, now } from '../../components/format.ts'
import { EnvironmentBadge } from '../../components/reason-dialog.tsx'
import { Empty } from '../../components/states.tsx'
import { Stops } from '../../flags/stops.tsx'
import { KillSwitch, switchingOff } from '../../flags/switch.tsx'
import { WeightBar } from '../../flags/variation.tsx'
import { Panels } from '../../frame/panels.tsx'
import { useFeatures } from '../../page-feature.ts'
import { isLoaded } from '../../state/flags.ts'
import { environment, flags, hasPermission } from '../../state/scope.ts'
import { listen } from '../../state/shortcuts.ts'
import { texts } from '../../texts.ts'
import { RecentChanges } from '../flag/history.tsx'
import { flagPath } from '../paths.ts'
import { Steps } from './running.tsx'
import { TimeLine } from './time-line.tsx'

const t = texts.rollouts

/** Shows one rollout with its next step and its results, and lets users stop or undo it. */
export function RolloutScreen() {
  const { key = '' } = useRoute().params
  const flag = flags.value.get(key)
  const [running] = flag ? listRunningRollouts([flag], environment.value, now.value) : []
  const rollout = flag && findDefaultRollout(flag, environment.value)
  // Users who look for the cause of a stop need its guards and its history.
  const watched = running || rollout?.guards || rollout?.release?.stopIf ? rollout : undefined
  useLayoutEffect(() => {
    const act = (selector: string, how: 'click' | 'focus') => () =>
      document.querySelector<HTMLElement>(selector)?.[how]()
    const kill = () => {
      if (flag && hasPermission('write')) switchingOff.value = { flag, environment: environment.peek() }
    }
    return listen({ p: act('.pause', 'click'), n: act('.hasten', 'click'), u: act('.event .btn', 'focus'), K: kill })
  }, [flag])
  if (!flag && !isLoaded.value) return <section class="screen" aria-busy="true" />
  return (
    <section class="screen" aria-labelledby="heading">
      <div class="head flaghead">
        <h1 id="heading" class="mono">
          <a href={flagPath(key)}>{key}</a>
        </h1>
        <span class="nowrap">
          {t.rollout} <EnvironmentBadge name={environment.value} />
        </span>
        {running && <Now running={running} />}
        <span class="grow" />
        {running && <Steps running={running} />}
        {flag && running && !running.next && <Panels place="flag actions" flag={flag} />}
        {flag && <KillSwitch flag={flag} environment={environment.value} />}
      </div>
      {flag && <Stops flag={flag} environment={environment.value} hasActions />}
      <div class="stack">
        {running?.next && !running.next.at && <Waiting flag={running.flag} step={running.next} />}
        {flag && watched ? <Watched flag={flag} rollout={watched} /> : <Over name={key} flag={flag} />}
      </div>
    </section>
  )
}

function Now({ running: { flag, weights, next } }: { readonly running: RunningRollout }) {
  return (
    <span class="share">
      <WeightBar flag={flag} weights={weights} />
      <b>{describeShares(flag, weights)}</b>
      {next?.at && <span class="quiet">{t.soon(describeShares(flag, next.weights), formatExactTime(next.at))}</span>}
    </span>
  )
}

function Waiting({ flag, step }: { readonly flag: Flag; readonly step: PendingStep }) {
  const { waiting } = useFeatures().useGuards?.(environment.value).body?.get(flag.key) ?? {}
  return waiting ? <p class="note">{t.waiting(describeShares(flag, step.weights), waiting)}</p> : null
}

function Watched({ flag, rollout }: { readonly flag: Flag; readonly rollout: Rollout }) {
  const { schedule = [], weights } = rollout
  const share = (of: typeof weights) => findRolloutShare(flag, { enabled: true, weights: of })
  const first = share(weights)
  return (
    <div class="two">
      <div class="stack">
        {schedule.length > 0 && first !== undefined && (
          <div class="card body">
            <TimeLine
              first={first}
              steps={schedule.map((step) => ({ atMs: Date.parse(step.at), share: share(step.weights) ?? 0 }))}
            />
          </div>
        )}
        <Panels place="rollout" flag={flag} />
      </div>
      <RecentChanges flag={flag} />
    </div>
  )
}

function Over({ name, flag }: { readonly name: string; readonly flag: Flag | undefined }) {
  const next = flag && describeNextStep(flag, environment.value, now.value, formatExactTime)
  return (
    <Empty icon="rollouts" heading={t.over(name, environment.value)} text={next ? t.upcoming(next) : t.overText}>
      <a class="btn" href={flagPath(name)}>
        {t.toFlag}
      </a>
    </Empty>
  )
}
