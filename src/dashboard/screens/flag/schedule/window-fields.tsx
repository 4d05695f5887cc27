import type { TimeWindow } from '../../../api/types.ts'
import { TextInput } from '../../../components/text-input.tsx'
import { texts } from '../../../texts.ts'

const t = texts.window
const days = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'] as const

/** Returns office hours in the time zone of the browser. */
export function newWindow(): TimeWindow {
  const { timeZone } = new Intl.DateTimeFormat().resolvedOptions()
  return { days: days.slice(0, 5), from: '09:00', to: '17:00', timeZone }
}

interface WindowFieldsProps {
  readonly window: TimeWindow
  readonly onChange: (window: TimeWindow) => void
}

/** Edits a recurring time of the week. */
export function WindowFields({ window, onChange }: WindowFieldsProps) {
  const { days: chosen = days, from = '00:00', to = '24:00', timeZone = 'UTC' } = window
  const choose = (day: (typeof days)[number], isOn: boolean) => {
    const next = days.filter((one) => (one === day ? isOn : chosen.includes(one)))
    if (next.length > 0) onChange({ ...window, days: next })
  }
  return (
    <>
      <fieldset class="fields">
        <legend class="sr">{t.days}</legend>
        {days.map((day) => (
          <label>
            <input
              type="checkbox"
              checked={chosen.includes(day)}
              onChange={(event) => choose(day, event.currentTarget.checked)}
            />{' '}
            {t.dayNames[day]}
          </label>
        ))}
      </fieldset>
      <Time label={t.from} value={from} onChange={(next) => onChange({ ...window, from: next })} />
      <Time label={t.to} value={to} onChange={(next) => onChange({ ...window, to: next })} />
      <label class="field">
        <span>{t.timeZone}</span>
        <TextInput value={timeZone} onChange={(text) => onChange({ ...window, timeZone: text.trim() || 'UTC' })} />
      </label>
    </>
  )
}

interface TimeProps {
  readonly label: string
  readonly value: string
  readonly onChange: (value: string) => void
}

/** A text field, because fields for times do not accept 24:00. */
function Time({ label, value, onChange }: TimeProps) {
  return (
    <label class="field short">
      <span>{label}</span>
      <TextInput value={value} placeholder="09:00" onChange={(text) => onChange(text.trim())} />
    </label>
  )
}
