import { withWeeklyHours } from '../../../../authoring/edits/weekly-hours.ts'
import { settingsIn } from '../../../../evaluation/model/effective-settings.ts'
import type { Rule, TimeWindow } from '../../../../evaluation/model/model.ts'
import { hoursWords } from '../../../changes/sentences.ts'
import { Button } from '../../../components/button.tsx'
import { setPart, shown } from '../../../state/drafts.ts'
import { environment } from '../../../state/scope.ts'
import { taskTexts } from '../../../texts/tasks.ts'
import { Line } from '../targeting/line.tsx'
import { WindowFields } from './window-fields.tsx'

const t = taskTexts.weeklyHours

interface WeeklyHoursProps {
  readonly hours: TimeWindow
  readonly rules: readonly Rule[]
  readonly isNew: boolean
}

/** The hours outside which all users get the off variation. */
export function WeeklyHours({ hours, rules, isNew }: WeeklyHoursProps) {
  return (
    <Line
      path="weeklyHours"
      isNew={isNew}
      sentence={<span>{t.only(hoursWords(hours))}</span>}
      editor={
        <div class="fields">
          <WindowFields window={hours} onChange={(next) => setHours(rules, next)} />
          <Button look="ghost" onClick={() => setHours(rules, undefined)}>
            {t.remove}
          </Button>
        </div>
      }
    />
  )
}

/** Sets the weekly hours of the flag in the selected environment. Undefined removes them. */
export function setHours(rules: readonly Rule[], next: TimeWindow | undefined): void {
  const flag = shown.peek()
  const off = flag && settingsIn(flag, environment.peek()).targeting.offVariation
  if (off !== undefined) setPart('rules', withWeeklyHours(rules, next, off))
}
