import { withWeeklyHours } from '../../../../authoring/edits/weekly-hours.ts'
import { getEffectiveSettings } from '../../../../evaluation/model/effective-settings.ts'
import type { Rule, TimeWindow } from '../../../../evaluation/model/model.ts'
import { Button } from '../../../components/button.tsx'
import { setPart, shown } from '../../../state/drafts.ts'
import { environment } from '../../../state/scope.ts'
import { taskTexts } from '../../../texts/tasks.ts'
import { texts } from '../../../texts.ts'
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
  const off = flag && getEffectiveSettings(flag, environment.peek()).targeting.offVariation
  if (off !== undefined) setPart('rules', withWeeklyHours(rules, next, off))
}

/** Describes weekly hours briefly: `Mon–Fri, 09:00–17:00 (Berlin time)`. */
function hoursWords({ days = [], from = '00:00', to = '24:00', timeZone = 'UTC' }: TimeWindow): string {
  const all = Object.keys(texts.window.dayNames)
  const [first = 0, last = 0] = [days[0], days.at(-1)].map((day) => all.indexOf(day ?? ''))
  const isRange = days.length > 2 && last - first === days.length - 1
  const names = days.map((day) => texts.window.dayNames[day])
  const shown = isRange ? `${names[0]}–${names.at(-1)}` : names.join(', ')
  return `${shown || texts.sentence.everyDay}, ${from}–${to} (${texts.sentence.zone(timeZone)})`
}
