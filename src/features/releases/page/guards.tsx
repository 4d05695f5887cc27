import { useState } from 'preact/hooks'
import { describeGuard } from '../../../authoring/description/guard-text.ts'
import { capitalize } from '../../../authoring/description/words.ts'
import { listMetricGuards } from '../../../authoring/releases/metric-guards.ts'
import { buildApiPath } from '../../../dashboard/api/client.ts'
import type { Flag, Guard, Rollout } from '../../../dashboard/api/types.ts'
import { Button, RemoveButton } from '../../../dashboard/components/button.tsx'
import { SelectField } from '../../../dashboard/components/fields.tsx'
import { now } from '../../../dashboard/components/format.ts'
import { Card } from '../../../dashboard/components/layout.tsx'
import { ReasonDialog } from '../../../dashboard/components/reason-dialog.tsx'
import { NotLoaded } from '../../../dashboard/components/states.tsx'
import type { FlagProps } from '../../../dashboard/page-feature.ts'
import { protections } from '../../../dashboard/state/approvals.ts'
import { environment, hasPermission, namespace } from '../../../dashboard/state/scope.ts'
import { showProblem } from '../../../dashboard/state/toast.ts'
import { showWritten } from '../../../dashboard/state/undo.ts'
import { useResponse } from '../../../dashboard/state/use-response.ts'
import { patchFlag } from '../../../dashboard/state/writes.ts'
import { findDefaultRollout, resolveDefaultResult } from '../../../evaluation/model/served.ts'
import { experimentTexts } from '../../experiments/page/texts.ts'
import type { GuardFinding } from '../model/guard-findings.ts'
import { describeRates } from '../model/guard-findings.ts'
import { guardControl, guardsPatch, withGuards } from '../model/plan-release.ts'
import type { GuardsResponse } from '../schemas.ts'
import { GuardFields, useReportedEvents, usualGuard } from './guard-fields.tsx'
import { MetricCharts } from './metric-chart.tsx'
import { guardTexts as t } from './texts.ts'
import { createGuardBadge } from './use-guards.ts'

/** Opens the dialog for a new guard. Shown if the flag has a percentage in the selected environment. */
export function AddGuard({ flag }: FlagProps) {
  const [isAdding, setAdding] = useState(false)
  const rollout = findDefaultRollout(flag, environment.value)
  if (!rollout || !hasPermission('write')) return null
  return (
    <>
      <Button look="ghost" icon="plus" onClick={() => setAdding(true)}>
        {t.add}
      </Button>
      {isAdding && <GuardDialog flag={flag} rollout={rollout} onClose={() => setAdding(false)} />}
    </>
  )
}

interface GuardDialogProps extends FlagProps {
  readonly rollout: Rollout
  readonly onClose: () => void
}

/** Adds a guard, which stops the rollout if users with a variation have an event more or less often than others. */
function GuardDialog({ flag, rollout, onClose }: GuardDialogProps) {
  const name = environment.value
  const isFirst = !rollout.guards?.length
  const reported = useReportedEvents(name)
  const [guard, setGuard] = useState(isFirst ? usualGuard : { ...usualGuard, event: '' })
  const [against, setAgainst] = useState(guardControl(flag, name, rollout))
  const guards = withGuards(rollout.guards, [{ ...guard, event: guard.event.trim() }], against)
  return (
    <ReasonDialog
      heading={t.add}
      environment={name}
      text={t.text}
      action={t.add}
      isProposed={protections.value.has(name) && resolveDefaultResult(flag, name, now.value).enabled}
      onClose={onClose}
      onGo={(reason) => void save(flag, rollout, guards, reason)}
    >
      <GuardFields guard={guard} environment={name} reported={reported} onChange={setGuard} />
      <SelectField
        label={experimentTexts.control}
        value={against}
        options={Object.keys(flag.variations)}
        onChoose={setAgainst}
      />
    </ReasonDialog>
  )
}

/** Shows the guards if there are any, where another button adds them. */
export function ExistingGuards({ flag }: FlagProps) {
  return findDefaultRollout(flag, environment.value)?.guards?.length ? <Guards flag={flag} /> : null
}

export function ExperimentGuards({ flag }: FlagProps) {
  return <Guards flag={flag} canAdd />
}

/** Shows the guards of the rollout, and what they have seen. Users can remove them, and with `canAdd` add one. */
function Guards({ flag, canAdd }: FlagProps & { readonly canAdd?: boolean }) {
  const name = environment.value
  const rollout = findDefaultRollout(flag, name)
  const { body, problem } = useResponse<GuardsResponse>(
    `${buildApiPath('flags', flag.key)}/guards`,
    { namespace: namespace.value, environment: name },
    // Only existing guards gather evidence.
    `${flag.version} ${rollout?.guards && now.value}`,
  )
  const guards = rollout?.guards ?? []
  // The targeting tab already charts them with the release.
  const showsMetrics = canAdd && listMetricGuards(rollout).length > 0
  if (!rollout || (guards.length === 0 && !showsMetrics && !hasPermission('write')))
    return <NotLoaded what="guards" problem={problem} />
  const isOn = resolveDefaultResult(flag, name, now.value).enabled
  const listFindings = ({ event, against }: Guard) =>
    body?.guards.filter((one) => one.event === event && one.against === against) ?? []
  const remove = (guard: Guard) =>
    void save(
      flag,
      rollout,
      guards.filter((one) => one !== guard),
      '',
    )
  return (
    <Card
      heading={t.heading}
      head={
        <>
          <span class="quiet ellipsis">{t.text}</span>
          <span class="grow" />
          {canAdd && <AddGuard flag={flag} />}
        </>
      }
    >
      <NotLoaded what="guards" problem={problem} />
      {guards.map((guard) => (
        <div class="stat guard">
          <span>{capitalize(describeGuard(guard))}</span>
          {hasPermission('write') && <RemoveButton label={t.remove(guard.event)} onClick={() => remove(guard)} />}
          {isOn ? (
            listFindings(guard).map((finding) => <Finding finding={finding} warnings={body?.warnings ?? []} />)
          ) : (
            <p class="quiet">{t.waits}</p>
          )}
        </div>
      ))}
      {showsMetrics && (
        <div class="body release">
          <MetricCharts flag={flag} />
        </div>
      )}
      {body?.warnings.map((warning) => (
        <p class="note spaced">{warning}</p>
      ))}
    </Card>
  )
}

function Finding({ finding, warnings }: { readonly finding: GuardFinding; readonly warnings: readonly string[] }) {
  const { text, tone } = createGuardBadge(finding, warnings, finding.variation)
  return (
    <p class="guardcell">
      <span class={`badge ${tone}`}>{text}</span>{' '}
      {finding.served.x + finding.control.x > 0 && <span class="quiet">{describeRates(finding)}.</span>}
    </p>
  )
}

async function save(flag: Flag, rollout: Rollout, guards: readonly Guard[], reason: string): Promise<void> {
  const headers = { 'if-match': `"${flag.version}"` }
  try {
    await patchFlag(flag.key, guardsPatch(rollout, environment.peek(), guards), { query: { reason }, headers })
    showWritten(t.saved(flag.key))
  } catch (error) {
    showProblem(error)
  }
}
