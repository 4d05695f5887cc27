import { useMemo, useState } from 'preact/hooks'
import { formatInterval } from '../../../authoring/description/describe-wait.ts'
import { formatMetricGuard } from '../../../authoring/description/guard-text.ts'
import { findAffectedEnvironments } from '../../../authoring/edits/affected.ts'
import { releaseState } from '../../../authoring/releases/states.ts'
import { clusterNow } from '../../../base/cluster-clock.ts'
import type { Flag } from '../../../dashboard/api/types.ts'
import { Button } from '../../../dashboard/components/button.tsx'
import { SelectField, TextField } from '../../../dashboard/components/fields.tsx'
import { formatExactTime, now } from '../../../dashboard/components/format.ts'
import { ReasonDialog } from '../../../dashboard/components/reason-dialog.tsx'
import { NotLoaded } from '../../../dashboard/components/states.tsx'
import { PatchPreview } from '../../../dashboard/flags/impact.tsx'
import { PlanList } from '../../../dashboard/flags/plan-list.tsx'
import { Stops } from '../../../dashboard/flags/stops.tsx'
import { inheritedText } from '../../../dashboard/flags/turn-on-dialog.tsx'
import { Unsaved } from '../../../dashboard/flags/unsaved.tsx'
import type { FlagProps } from '../../../dashboard/page-feature.ts'
import { needsApproval } from '../../../dashboard/state/approvals.ts'
import { environments, hasPermission, isProduction, environment as selected } from '../../../dashboard/state/scope.ts'
import { showProblem } from '../../../dashboard/state/toast.ts'
import { showWritten } from '../../../dashboard/state/undo.ts'
import { unlessForbidden, useAudit } from '../../../dashboard/state/use-response.ts'
import { patchFlag } from '../../../dashboard/state/writes.ts'
import { texts } from '../../../dashboard/texts.ts'
import { findDefaultRollout } from '../../../evaluation/model/served.ts'
import { findMainVariation, parsePercentage } from '../../../evaluation/model/values/percentage.ts'
import {
  currentPercentage,
  defaultPace,
  defaultVariation,
  type GuardRequest,
  planRelease,
  ReleaseError,
  type ReleasePlan,
  type ReleaseRequest,
} from '../model/plan-release.ts'
import { findPreviousPace, paceEntries } from '../model/release-pace.ts'
import { planLines } from '../model/release-text.ts'
import { GuardFields, useReportedEvents, usualGuard } from './guard-fields.tsx'
import { MetricFields, useMetricPreviews } from './metric-fields.tsx'
import { metricTexts, releaseTexts as t } from './texts.ts'

/** 10 minutes to a week. */
const usualIntervalsMs = [10, 30, 60, 240, 1_440, 10_080].map((minutes) => minutes * 60_000)

const usualMinUsers = 100
const userCounts = [0, 10, 30, usualMinUsers, 300, 1_000, 10_000]

/** Starts a release in the selected environment. Shown while none is running, and some users lack the feature. */
export function Release({ flag }: FlagProps) {
  const main = findMainVariation(flag)
  const isReleased = main !== undefined && currentPercentage(flag, selected.value, main, now.value) === 100
  return isReleased || releaseState(flag, selected.value, now.value) === 'running' ? null : (
    <ReleaseButton flag={flag} environment={selected.value} label={t.release} />
  )
}

/** Releases a stopped flag again. */
export function Resume({ flag, environment }: FlagProps & { readonly environment: string }) {
  return <ReleaseButton flag={flag} environment={environment} label={t.resume} />
}

interface ReleaseProps {
  readonly flag: Flag
  readonly environment: string
}

function ReleaseButton({ label, ...release }: ReleaseProps & { readonly label: string }) {
  const [isOpen, setOpen] = useState(false)
  if (!hasPermission('write')) return null
  return (
    <>
      <Button onClick={() => setOpen(true)}>{label}</Button>
      {isOpen && <ReleaseDialog {...release} onClose={() => setOpen(false)} />}
    </>
  )
}

/** Asks for the steps and the guard of a release, and shows the resulting plan. */
function ReleaseDialog({ flag, environment, onClose }: ReleaseProps & { readonly onClose: () => void }) {
  const names = Object.keys(flag.variations)
  const [variation, setVariation] = useState(defaultVariation(flag, environment, clusterNow()) ?? '')
  const formerBy = [findDefaultRollout(flag, environment)?.bucketBy ?? []].flat().join(', ')
  const [by, setBy] = useState(formerBy)
  const split = by.trim() === formerBy ? {} : { bucketBy: by.trim() || 'targetingKey' }
  const [typedSteps, setSteps] = useState<string>()
  const [chosenEveryMs, setEveryMs] = useState<number>()
  const [chosenMinUsers, setMinUsers] = useState<number>()
  // The fields edit the guard that the dialog opened with. Any others stay.
  const [formerGuard] = useState(findDefaultRollout(flag, environment)?.guards?.[0])
  const [chosenGuard, setGuard] = useState<GuardRequest | undefined>(formerGuard)
  const [typedConditions, setConditions] = useState<readonly string[]>()
  const { entries, problem } = useAudit({ namespace: flag.namespace, key: flag.key, limit: paceEntries })
  const pace = defaultPace(
    [{ kind: 'flag', at: flag.updatedAt, after: flag }, ...(entries ?? [])],
    environment,
    variation,
    currentPercentage(flag, environment, variation, now.value),
  )
  const isResuming = findDefaultRollout(flag, environment) && findPreviousPace(entries ?? [], environment, variation)
  const steps = typedSteps ?? pace.steps.join(', ')
  const everyMs = chosenEveryMs ?? pace.everyMs
  const conditions = typedConditions ?? pace.stopIf?.map(formatMetricGuard) ?? []
  const { previews, stopIf, areMetricsReady } = useMetricPreviews(conditions)
  const hasQuery = conditions.some((text) => text.trim() !== '')
  const reported = useReportedEvents(environment)
  // A service that only uses Prometheus would wait forever for the default event, even if other services report it.
  const guard = chosenGuard ?? (isResuming || hasQuery ? { ...usualGuard, event: '' } : usualGuard)
  const intervalsMs = [...new Set([...usualIntervalsMs, everyMs])]
  // Only a flag with a percentage can have an earlier release, whose steps are about to replace the usual ones.
  const isLoading = !entries && !problem && findDefaultRollout(flag, environment) !== undefined
  const event = guard.event.trim()
  const guards = event === '' ? [] : [{ ...guard, event, against: undefined }]
  // Some SDKs never report users, and a metric guard does not need them.
  const minUsers = chosenMinUsers ?? pace.minUsers ?? (hasQuery && guards.length === 0 ? 0 : usualMinUsers)
  const minEvents = guards.length > 0 && minUsers > 0 ? (pace.minEvents ?? 1) : 0
  const planNow = () =>
    tryPlanRelease(flag, steps, {
      environment,
      variation,
      guards,
      removedEvent: formerGuard?.event,
      everyMs,
      minUsers,
      minEvents,
      stopIf,
      split,
    })
  const plan = planNow()
  const isValid = typeof plan !== 'string'
  const affected = isValid ? findAffectedEnvironments(flag, plan.flag, environments.value) : [environment]
  const production = affected.filter(isProduction)
  const isProposed = isValid && needsApproval(flag, plan.flag)
  // The plan's dates move with the clock, which is no reason for another preview.
  const previewed = useMemo(
    () => isValid && plan.patch,
    [flag, steps, variation, everyMs, minUsers, by, isValid, JSON.stringify([guards, stopIf])],
  )

  async function start(reason: string): Promise<void> {
    // The first step keeps its whole interval, however long the dialog was open.
    const current = planNow()
    if (typeof current === 'string') return showProblem(new Error(current))
    try {
      await patchFlag(flag.key, current.patch, { query: { reason }, headers: { 'if-match': `"${flag.version}"` } })
      showWritten(t.started(flag.key, environment))
    } catch (error) {
      showProblem(error)
    }
  }

  if (isLoading) return null
  return (
    <ReasonDialog
      heading={t.heading(flag.key)}
      environment={environment}
      isInProduction={production.length > 0}
      text={inheritedText(environment, production)}
      action={t.start}
      isInvalid={!isValid || !areMetricsReady}
      isProposed={isProposed}
      onClose={onClose}
      onGo={(reason) => void start(reason)}
    >
      <Stops flag={flag} environment={environment} hasPlain />
      {(findMainVariation(flag) === undefined || names.length > 2) && (
        <SelectField
          label={t.variation}
          value={variation}
          options={variation === '' ? ['', ...names] : names}
          onChoose={setVariation}
        />
      )}
      <div class="pairs">
        <TextField label={t.steps} value={steps} required onText={setSteps} />
        <SelectField
          label={t.every}
          value={everyMs}
          options={Object.fromEntries(intervalsMs.toSorted((a, b) => a - b).map((ms) => [ms, formatInterval(ms)]))}
          onChoose={(text) => setEveryMs(Number(text))}
        />
      </div>
      <TextField label={texts.targeting.bucketBy} placeholder={t.byUser} value={by} onText={setBy} />
      <SelectField
        label={t.minUsers}
        value={minUsers}
        options={Object.fromEntries([...userCounts, minUsers].map((count) => [count, t.users(count)]))}
        onChoose={(text) => setMinUsers(Number(text))}
      />

      <NotLoaded what="steps" problem={unlessForbidden(problem)} />
      <GuardFields guard={guard} environment={environment} reported={reported} isOptional onChange={setGuard} />
      <MetricFields conditions={conditions} previews={previews} onChange={setConditions} />
      {previewed && <PatchPreview patches={{ [flag.key]: previewed }} isBrief alwaysShown="SDK_UNSUPPORTED" />}
      {isValid ? (
        <PlanList label={t.plan} lines={planLines(plan.flag, environment, now.value, formatExactTime)} />
      ) : (
        <p class="err" role="alert">
          {plan}
        </p>
      )}
      {minEvents > 0 && (
        <p class="quiet">
          {t.testEvent(event)} {stopIf.length > 0 && metricTexts.withoutEvents}
        </p>
      )}
      <Unsaved flags={[flag]} environments={affected} onOpen={onClose} />
    </ReasonDialog>
  )
}

/** Returns the plan, or the reason why there is none. */
function tryPlanRelease(flag: Flag, typedSteps: string, request: Omit<ReleaseRequest, 'steps'>): ReleasePlan | string {
  const steps = (typedSteps.match(/[^\s,;%]+/g) ?? []).map(parsePercentage)
  if (!steps.every((step) => step !== undefined)) return t.noSteps
  try {
    return planRelease(flag, { ...request, steps }, clusterNow())
  } catch (error) {
    if (error instanceof ReleaseError) return error.message
    throw error
  }
}
