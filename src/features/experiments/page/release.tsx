import { useState } from 'preact/hooks'
import type { Flag } from '../../../dashboard/api/types.ts'
import { Button } from '../../../dashboard/components/button.tsx'
import { SelectField, TextField } from '../../../dashboard/components/fields.tsx'
import { now, weekdayTime } from '../../../dashboard/components/format.ts'
import { ReasonDialog } from '../../../dashboard/components/reason-dialog.tsx'
import { Stops } from '../../../dashboard/flags/stops.tsx'
import { inheritedText } from '../../../dashboard/flags/turn-on-dialog.tsx'
import { Unsaved } from '../../../dashboard/flags/unsaved.tsx'
import type { FlagProps } from '../../../dashboard/page-feature.ts'
import { needsApproval } from '../../../dashboard/state/approvals.ts'
import { environments, isProduction, may, environment as selected } from '../../../dashboard/state/scope.ts'
import { showProblem } from '../../../dashboard/state/toast.ts'
import { showWritten } from '../../../dashboard/state/undo.ts'
import { patchFlag } from '../../../dashboard/state/writes.ts'
import { describeGuard } from '../../../evaluation/model/description/guard-text.ts'
import { describeSettings } from '../../../evaluation/model/description/settings-text.ts'
import { capitalized } from '../../../evaluation/model/description/words.ts'
import { environmentsAffected } from '../../../evaluation/model/edits/affected.ts'
import {
  currentPercentage,
  defaultSteps,
  defaultVariation,
  type GuardRequest,
  planRelease,
  ReleaseError,
  type ReleasePlan,
  type ReleaseRequest,
} from '../../../evaluation/model/edits/plan-release.ts'
import { parseDuration } from '../../../evaluation/model/relative-time.ts'
import { rolloutIn } from '../../../evaluation/model/served.ts'
import { mainVariation, parsePercentage } from '../../../evaluation/model/values/percentage.ts'
import { GuardFields, usualGuard } from './guard-fields.tsx'
import { releaseTexts as t } from './texts.ts'

/** Starts a release in the selected environment. Shown while some users lack the feature. */
export function Release({ flag }: FlagProps) {
  const main = mainVariation(flag)
  const isReleased = main !== undefined && currentPercentage(flag, selected.value, main, now.value) === 100
  return isReleased ? null : <ReleaseButton flag={flag} environment={selected.value} label={t.release} />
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
  if (!may('write')) return null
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
  const [variation, setVariation] = useState(defaultVariation(flag, environment, Date.now()) ?? '')
  const [typedSteps, setSteps] = useState<string>()
  const [every, setEvery] = useState('1h')
  const [guard, setGuard] = useState<GuardRequest>(rolloutIn(flag, environment)?.guards?.[0] ?? usualGuard)
  const steps = typedSteps ?? defaultSteps(currentPercentage(flag, environment, variation, now.value)).join(', ')
  const event = guard.event.trim()
  const guards = event === '' ? [] : [{ ...guard, event, against: undefined }]
  const planNow = () => planOf(flag, steps, { environment, variation, guards, everyMs: parseDuration(every) ?? 0 })
  const plan = planNow()
  const isValid = typeof plan !== 'string'
  const affected = isValid ? environmentsAffected(flag, plan.flag, environments.value) : [environment]
  const production = affected.filter(isProduction)
  const isProposed = isValid && needsApproval(flag, plan.flag)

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

  return (
    <ReasonDialog
      heading={t.heading(flag.key)}
      environment={environment}
      isInProduction={production.length > 0}
      text={inheritedText(environment, production)}
      action={t.start}
      isInvalid={!isValid}
      isProposed={isProposed}
      onClose={onClose}
      onGo={(reason) => void start(reason)}
    >
      <Stops flag={flag} environment={environment} />
      {(mainVariation(flag) === undefined || names.length > 2) && (
        <SelectField
          label={t.variation}
          value={variation}
          options={variation === '' ? ['', ...names] : names}
          onChoose={setVariation}
        />
      )}
      <div class="pairs">
        <TextField label={t.steps} value={steps} required onText={setSteps} />
        <SelectField label={t.every} value={every} options={t.intervals} onChoose={setEvery} />
      </div>
      <GuardFields guard={guard} environment={environment} isOptional onChange={setGuard} />
      {isValid ? (
        <Plan plan={plan} environment={environment} />
      ) : (
        <p class="err" role="alert">
          {plan}
        </p>
      )}
      {isProposed && plan.stepsMs.length > 1 && <p class="note">{t.lateApproval}</p>}
      <Unsaved flags={[flag]} environments={affected} onOpen={onClose} />
    </ReasonDialog>
  )
}

/** Returns the plan, or the reason why there is none. */
function planOf(flag: Flag, typedSteps: string, request: Omit<ReleaseRequest, 'steps'>): ReleasePlan | string {
  const steps = (typedSteps.match(/[^\s,;%]+/g) ?? []).map(parsePercentage)
  if (!steps.every((step) => step !== undefined)) return t.noSteps
  try {
    return planRelease(flag, { ...request, steps }, Date.now())
  } catch (error) {
    if (error instanceof ReleaseError) return error.message
    throw error
  }
}

function Plan({
  plan: { flag, stepsMs, guards },
  environment,
}: {
  readonly plan: ReleasePlan
  readonly environment: string
}) {
  return (
    <ol class="plan" aria-label={t.plan}>
      {stepsMs.map((atMs, index) => (
        <li>
          <span class="quiet">{index === 0 ? t.now : weekdayTime(new Date(atMs).toISOString())}</span>{' '}
          <bdi>{describeSettings(flag, environment, atMs)}</bdi>
        </li>
      ))}
      {(guards.length > 0 ? guards.map(describeGuard) : [t.unguarded]).map((text) => (
        <li>
          <span class="quiet">{t.guard}</span> <bdi>{capitalized(text)}</bdi>
        </li>
      ))}
    </ol>
  )
}
