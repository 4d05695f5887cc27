import { useState } from 'preact/hooks'
import { capitalize } from '../../../../authoring/description/words.ts'
import { findAffectedEnvironments } from '../../../../authoring/edits/affected.ts'
import { serveOthersOff } from '../../../../authoring/edits/only-targeted.ts'
import {
  cancelChange,
  listChangeTimes,
  type ScheduledChange,
  scheduleChange,
} from '../../../../authoring/edits/schedule-change.ts'
import { clusterNow } from '../../../../base/cluster-clock.ts'
import { isProduction } from '../../../../base/production.ts'
import { getEffectiveSettings } from '../../../../evaluation/model/effective-settings.ts'
import type { Flag, Weight } from '../../../../evaluation/model/model.ts'
import { bucketsCount } from '../../../../evaluation/model/names.ts'
import { findDefaultRollout, findOffVariation, resolveDefaultResult } from '../../../../evaluation/model/served.ts'
import type { ListedStop } from '../../../../schemas/stops.ts'
import { SelectField, TextField } from '../../../components/fields.tsx'
import { formatExactTime } from '../../../components/format.ts'
import { PercentField } from '../../../components/percent-field.tsx'
import { ReasonDialog } from '../../../components/reason-dialog.tsx'
import { PatchPreview } from '../../../flags/impact.tsx'
import { Stops } from '../../../flags/stops.tsx'
import { inheritedText } from '../../../flags/turn-on-dialog.tsx'
import { needsApproval } from '../../../state/approvals.ts'
import { draft, listPatches, saveDraft, updateDraft } from '../../../state/drafts.ts'
import { environment, environments, flags } from '../../../state/scope.ts'
import { showProblem } from '../../../state/toast.ts'
import { showWritten } from '../../../state/undo.ts'
import { useResponse } from '../../../state/use-response.ts'
import { taskTexts } from '../../../texts/tasks.ts'
import { texts } from '../../../texts.ts'

const t = texts.schedule

type Audience = keyof typeof t.audiences

interface ScheduleDialogProps {
  /** Includes unsaved changes, such as the rule that the launch is for. */
  readonly flag: Flag
  readonly onClose: () => void
}

/** Asks when and for whom, and saves the change together with the draft. */
export function ScheduleDialog({ flag, onClose }: ScheduleDialogProps) {
  const name = environment.value
  const names = Object.keys(flag.variations)
  const off = serveOthersOff(flag, name)?.variation ?? findOffVariation(flag)
  const main = names.find((one) => one !== off) ?? off
  const share = (chosen: string, weight: number) => splitWeights(names, off, { variation: chosen, weight })
  const [time, setTime] = useState(() => suggestTime(flag, name))
  const [audience, setAudience] = useState<Audience>(() => suggestAudience(flag, name, off, Date.parse(time)))
  const [variation, setVariation] = useState(main)
  const [split, setSplit] = useState(share(main, 1_000))

  const choices = {
    everyone: share(variation, bucketsCount),
    percentage: split,
    targeted: share(off, bucketsCount),
    off: 'off',
  } as const
  const query = { namespace: flag.namespace, key: flag.key, environment: name, held: 'true' }
  const { body } = useResponse<{ readonly stops: readonly ListedStop[] }>('/stops', query, flag.version)
  const isKilled =
    body?.stops.some(({ action }) => action === 'off') && !resolveDefaultResult(flag, name, clusterNow()).enabled
  const plan = isKilled ? t.killed : planChange(flag, name, Date.parse(time), choices[audience])
  const base = draft.value?.base ?? flag
  const isValid = typeof plan !== 'string'
  const production = findAffectedEnvironments(base, isValid ? plan : flag, environments.value).filter(isProduction)
  const movedMs = isValid ? findRemovedTime(flag, plan, name) : undefined
  const { targeted: _, ...untargeted } = t.audiences

  async function save(mine: Flag, reason: string): Promise<void> {
    // If the write fails, the change stays in the save bar.
    updateDraft(mine)
    await saveDraft({ base, mine }, reason)
    // A node drops a turn-on that a kill switch forbids, and only warns about it.
    const stored = flags.peek().get(flag.key) ?? mine
    if (audience !== 'off' && !resolveDefaultResult(stored, name, Date.parse(time)).enabled) throw new Error(t.killed)
    showWritten(t.done(flag.key, formatExactTime(time)))
  }
  return (
    <ReasonDialog
      heading={t.plan}
      environment={name}
      isInProduction={isProduction(name) || production.length > 0}
      text={draft.value ? t.withDraft : inheritedText(name, production)}
      action={t.go}
      isInvalid={!isValid}
      isProposed={isValid && needsApproval(base, plan)}
      onClose={onClose}
      onGo={(reason) => isValid && void save(plan, reason).catch(showProblem)}
    >
      <Stops flag={base} environment={name} />
      <TextField label={t.when} type="datetime-local" required value={time} onText={setTime} />
      <SelectField
        label={t.who}
        value={audience}
        options={isTargeted(flag, name) ? t.audiences : untargeted}
        onChoose={(chosen) => setAudience(chosen as Audience)}
      />
      {audience === 'everyone' && (flag.type !== 'boolean' || names.length > 2) && (
        <SelectField label={t.variation} value={variation} options={names} onChoose={setVariation} />
      )}
      {audience === 'percentage' && <SplitFields weights={split} onChange={setSplit} />}
      {movedMs !== undefined && <p class="note">{t.postpones(formatExactTime(movedMs))}</p>}
      {isValid ? (
        <PatchPreview patches={listPatches({ base, mine: plan })} />
      ) : (
        <p class="note" role="status">
          {plan}
        </p>
      )}
    </ReasonDialog>
  )
}

interface SplitFieldsProps {
  readonly weights: readonly Weight[]
  readonly onChange: (weights: readonly Weight[]) => void
}

/** The last variation has no field, because it gets the remaining users. */
function SplitFields({ weights, onChange }: SplitFieldsProps) {
  const editable = weights.slice(0, -1)
  function change(changed: Weight): void {
    const next = editable.map((one) => (one.variation === changed.variation ? changed : one))
    const weight = Math.max(0, bucketsCount - sumWeights(next))
    onChange([...next, ...weights.slice(-1).map((last) => ({ ...last, weight }))])
  }
  return (
    <div class="fields">
      {editable.map(({ variation, weight }) => (
        <label class="field">
          <span>{editable.length === 1 ? t.percentage : `${variation} (%)`}</span>
          <PercentField value={weight} onChange={(next) => change({ variation, weight: next })} />
        </label>
      ))}
    </div>
  )
}

/** Returns a weight for each variation. `off` comes last, and gets everyone outside the share. */
function splitWeights(names: readonly string[], off: string, share: Weight): readonly Weight[] {
  const weights = names
    .filter((name) => name !== off)
    .map((variation) => (variation === share.variation ? share : { variation, weight: 0 }))
  return [...weights, { variation: off, weight: bucketsCount - sumWeights(weights) }]
}

function sumWeights(weights: readonly Weight[]): number {
  return weights.reduce((sum, { weight }) => sum + weight, 0)
}

/** Returns the flag with the change, or the reason why it cannot be scheduled. */
function planChange(flag: Flag, name: string, atMs: number, weights: ScheduledChange['weights']): Flag | string {
  if (!(atMs > clusterNow())) return t.past
  if (weights !== 'off') {
    if (findDefaultRollout(flag, name)?.waitingSteps || findDefaultRollout(flag, name)?.bandit) return t.automatic
    if (resolveDefaultResult(flag, name, atMs).weights.length === 0) return t.noDefault
    if (sumWeights(weights) !== bucketsCount) return capitalize(taskTexts.faults.sum(sumWeights(weights) / 100))
  }
  const change = { at: new Date(atMs).toISOString(), weights }
  const planned = scheduleChange(flag, name, change)
  if (planned !== flag) return planned as Flag
  // The same change at a later time postpones it.
  const formerMs = listChangeTimes(flag, name, clusterNow()).findLast((ms) => ms <= atMs) ?? atMs
  return formerMs === atMs ? t.noEffect : (scheduleChange(cancelChange(flag, name, formerMs), name, change) as Flag)
}

function findRemovedTime(before: Flag, after: Flag, name: string): number | undefined {
  const kept = listChangeTimes(after, name, clusterNow())
  return listChangeTimes(before, name, clusterNow()).find((atMs) => !kept.includes(atMs))
}

function isTargeted(flag: Flag, name: string): boolean {
  const { rules = [], overrides = {} } = getEffectiveSettings(flag, name).targeting
  return rules.length + Object.keys(overrides).length > 0
}

/** A flag that is off launches to the audience that it has been given. One that is on can only get a wider one. */
function suggestAudience(flag: Flag, name: string, off: string, atMs: number): Audience {
  const leavesOthersOff = resolveDefaultResult(flag, name, atMs).weights.every(
    (one) => one.variation === off || one.weight === 0,
  )
  return isTargeted(flag, name) && leavesOthersOff && !resolveDefaultResult(flag, name, clusterNow()).enabled
    ? 'targeted'
    : 'everyone'
}

/** Suggests 09:00 on the day after the last scheduled change, or tomorrow, as the value of a date and time field. */
function suggestTime(flag: Flag, name: string): string {
  const time = new Date(listChangeTimes(flag, name, clusterNow()).at(-1) ?? clusterNow())
  return new Date(Date.UTC(time.getFullYear(), time.getMonth(), time.getDate() + 1, 9)).toISOString().slice(0, 16)
}
