import { useState } from 'preact/hooks'
import { findEditConflicts, mergeEdits, withPart } from '../../../authoring/edits/merge-edits.ts'
import { measuredEventsMax } from '../../../base/limits.ts'
import { isProduction } from '../../../base/production.ts'
import { buildApiPath, get, Problem } from '../../../dashboard/api/client.ts'
import type { Experiment, Flag, Weight } from '../../../dashboard/api/types.ts'
import { Button, RemoveButton } from '../../../dashboard/components/button.tsx'
import { SelectField } from '../../../dashboard/components/fields.tsx'
import { now } from '../../../dashboard/components/format.ts'
import { Card } from '../../../dashboard/components/layout.tsx'
import { ReasonDialog } from '../../../dashboard/components/reason-dialog.tsx'
import { ErrorMessage } from '../../../dashboard/components/states.tsx'
import { PatchPreview } from '../../../dashboard/flags/impact.tsx'
import { MergeDialog } from '../../../dashboard/screens/flag/merge-dialog.tsx'
import type { Draft } from '../../../dashboard/state/drafts.ts'
import { environment, hasPermission } from '../../../dashboard/state/scope.ts'
import { showWritten } from '../../../dashboard/state/undo.ts'
import { patchFlag } from '../../../dashboard/state/writes.ts'
import { texts } from '../../../dashboard/texts.ts'
import { defaultControl } from '../model/default-control.ts'
import { planStart, suggestSplit } from '../model/plan-start.ts'
import { EventCode, EventField } from './events.tsx'
import { listOtherEnvironments } from './other-environments.ts'
import { checkSplit, SplitFields } from './split-fields.tsx'
import { experimentTexts as t } from './texts.ts'

type Metric = Experiment['events'][number]

const newMetric: Metric = { name: '', kind: 'conversion', better: 'up' }

interface ExperimentFormProps {
  readonly flag: Flag
  /** True if saving also sets the split and turns the flag on in the selected environment. */
  readonly isStarting: boolean
  readonly canCancel: boolean
  /** Called at the first change, so that the form stays if another user starts an experiment. */
  readonly onEdit: () => void
  readonly onClose: () => void
}

/** Starts, changes or ends the experiment of a flag. */
export function ExperimentForm({ flag, isStarting, canCancel, onEdit, onClose }: ExperimentFormProps) {
  const held = flag.experiment
  const names = Object.keys(flag.variations)
  /** The flag at the start of the edit. */
  const [base, setBase] = useState(flag)
  const [metrics, setMetrics] = useState<readonly Metric[]>(held?.events ?? [newMetric])
  const [control, setControl] = useState(held?.control ?? defaultControl(flag))
  const [problem, setProblem] = useState<Error>()
  const [conflict, setConflict] = useState<Draft>()
  const [isEnding, setEnding] = useState(false)
  const [chosenSplit, setSplit] = useState<readonly Weight[]>()
  const split = isStarting ? (chosenSplit ?? suggestSplit(flag, environment.value, now.value)) : undefined
  const splitError = split && checkSplit(split, control)
  const settings = isStarting ? planStart(flag, environment.value, split, now.value) : {}
  const others = listOtherEnvironments(flag)
  const end = () => void save(undefined, t.ended(flag.key))
  const set = (index: number, change: Partial<Metric>) =>
    setMetrics(metrics.map((metric, i) => (i === index ? { ...metric, ...change } : metric)))
  async function save(experiment: Experiment | undefined, done: string): Promise<void> {
    const edit = { base, mine: withPart(base, 'experiment', experiment) }
    try {
      const written = await writeExperiment(edit, flag, settings)
      if (!written) return setConflict(edit)
      setBase(written)
      showWritten(done)
      onClose()
    } catch (error) {
      setProblem(error as Error)
    }
  }
  function continueWith({ base: theirs, mine: { experiment } }: Draft): void {
    setBase(theirs)
    setMetrics(experiment?.events ?? [newMetric])
    setControl(experiment?.control ?? control)
  }
  return (
    <div class="stack">
      <Card heading={isStarting ? t.emptyHeading : t.edit}>
        <form
          class="body form experiment"
          onInput={onEdit}
          onSubmit={(event) => {
            event.preventDefault()
            if (splitError) return
            void save(
              { control, events: metrics.map((metric) => ({ ...metric, name: metric.name.trim() })) },
              t.started(flag.key),
            )
          }}
        >
          {metrics.map((metric, index) => (
            <MetricFields
              label={`${t.metric} ${index + 1}`}
              metric={metric}
              onChange={(change) => set(index, change)}
              onRemove={metrics.length > 1 ? () => setMetrics(metrics.filter((_, i) => i !== index)) : undefined}
            />
          ))}
          {metrics.length < measuredEventsMax && (
            <Button look="ghost start" icon="plus" onClick={() => setMetrics([...metrics, newMetric])}>
              {t.addMetric}
            </Button>
          )}
          <div class="metric">
            <SelectField label={t.control} value={control} options={names} onChoose={setControl} />
          </div>
          {split && <SplitFields flag={flag} weights={split} onChange={setSplit} />}
          {isStarting && !split && <p class="quiet">{t.keepsSplit}</p>}
          {splitError && (
            <p class="bad-t" role="alert">
              {splitError}
            </p>
          )}
          {!splitError && hasPermission('write') && Object.keys(settings).length > 0 && (
            <PatchPreview patches={{ [flag.key]: settings }} />
          )}
          {others.length > 0 && <p class="note">{t.alsoRestarts(others)}</p>}
          {problem && <ErrorMessage problem={problem} />}
          {hasPermission('write') && (
            <footer>
              {!isStarting && (
                <Button look="danger" onClick={others.length > 0 ? () => setEnding(true) : end}>
                  {t.end}
                </Button>
              )}
              <span class="grow" />
              {canCancel && <Button onClick={onClose}>{texts.cancel}</Button>}
              <button type="submit" class={isStarting && isProduction(environment.value) ? 'btn prod' : 'btn primary'}>
                {isStarting ? t.start : t.save}
              </button>
            </footer>
          )}
        </form>
      </Card>
      {isEnding && (
        <ReasonDialog
          heading={`${t.end}?`}
          text={t.alsoEnds(others)}
          action={t.endEverywhere}
          isInProduction={others.some(isProduction)}
          isDestructive
          hasNoReason
          onClose={() => setEnding(false)}
          onGo={end}
        />
      )}
      {conflict && <MergeDialog draft={conflict} onMerge={continueWith} onClose={() => setConflict(undefined)} />}
      <EventCode event={metrics[0]?.name || t.exampleEvent} />
    </div>
  )
}

/**
 * Merges the edited experiment into `newest`, or into a newer version that the page has not received yet. Returns
 * undefined if another user changed the experiment.
 */
async function writeExperiment(edit: Draft, newest: Flag, settings: object): Promise<Flag | undefined> {
  if (findEditConflicts(edit.base, edit.mine, newest).length > 0) return undefined
  const { experiment = null } = mergeEdits(edit.base, edit.mine, newest, new Set())
  const { key, namespace, version } = newest
  try {
    return await patchFlag(key, { ...settings, experiment }, { headers: { 'if-match': `"${version}"` } })
  } catch (error) {
    if (!(error instanceof Problem && error.status === 412)) throw error
    // Someone may have just turned the flag off, so the user has to see the new impact first.
    if (Object.keys(settings).length > 0) throw error
    return writeExperiment(edit, await get<Flag>(buildApiPath('flags', key), { namespace }), settings)
  }
}

interface MetricFieldsProps {
  readonly label: string
  readonly metric: Metric
  readonly onChange: (change: Partial<Metric>) => void
  /** Undefined for the only metric. */
  readonly onRemove: (() => void) | undefined
}

function MetricFields({ label, metric: { name, kind, better }, onChange, onRemove }: MetricFieldsProps) {
  return (
    <fieldset class="metric" aria-label={label}>
      <EventField value={name} onChange={(next) => onChange({ name: next })} />
      <SelectField
        label={t.metric}
        value={kind}
        options={t.kinds}
        onChoose={(text) => onChange({ kind: text as Metric['kind'] })}
      />
      <SelectField
        label={t.goal}
        value={better}
        options={t.goals}
        onChoose={(text) => onChange({ better: text as Metric['better'] })}
      />
      {onRemove && <RemoveButton label={t.removeMetric(name)} onClick={onRemove} />}
    </fieldset>
  )
}
