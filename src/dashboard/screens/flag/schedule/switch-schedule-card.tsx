import { useState } from 'preact/hooks'
import { settingsIn } from '../../../../evaluation/model/effective-settings.ts'
import type { Flag, SwitchStep } from '../../../api/types.ts'
import { Button } from '../../../components/button.tsx'
import { SelectField, TextField } from '../../../components/fields.tsx'
import { setPart } from '../../../state/drafts.ts'
import { environment, may } from '../../../state/scope.ts'
import { taskTexts } from '../../../texts/tasks.ts'
import { StepList, sortedByTime } from './schedule-card.tsx'

const t = taskTexts.switchSchedule

/** Edits the times at which the flag turns on or off in the selected environment. */
export function SwitchScheduleCard({ flag, isNew }: { readonly flag: Flag; readonly isNew: boolean }) {
  const [at, setAt] = useState('')
  const [state, setState] = useState('on')
  const steps = settingsIn(flag, environment.value).switchSchedule
  if (steps.length === 0 && !isNew) return null
  const set = (next: readonly SwitchStep[]) =>
    setPart('switchSchedule', next.length > 0 ? sortedByTime(next) : undefined)
  return (
    <details class="card" open>
      <summary>{t.heading}</summary>
      <div class="body stack">
        <StepList steps={steps} onChange={set}>
          {({ enabled }) => <b>{enabled ? t.on : t.off}</b>}
        </StepList>
        {may('write') && (
          <div class="fields">
            <TextField label={t.at} type="datetime-local" value={at} onText={setAt} />
            <SelectField label={t.state} value={state} onChoose={setState}>
              <option value="on">{t.on}</option>
              <option value="off">{t.off}</option>
            </SelectField>
            <Button
              disabled={at === ''}
              onClick={() => set([...steps, { at: new Date(at).toISOString(), enabled: state === 'on' }])}
            >
              {t.add}
            </Button>
          </div>
        )}
      </div>
    </details>
  )
}
