import { weeklyHours } from '../../../../evaluation/model/edits/weekly-hours.ts'
import { settingsIn } from '../../../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../../api/types.ts'
import { Button } from '../../../components/button.tsx'
import { setPart } from '../../../state/drafts.ts'
import { environment, flags, may } from '../../../state/scope.ts'
import { taskTexts } from '../../../texts/tasks.ts'
import { texts } from '../../../texts.ts'
import { setHours } from '../schedule/weekly-hours.tsx'
import { newWindow } from '../schedule/window-fields.tsx'
import { firstException } from './exceptions.tsx'
import { firstPrerequisite } from './prerequisites.tsx'

interface MoreSettingsProps {
  readonly flag: Flag
  /** Opens the editor of the added setting. */
  readonly onAdd: (name: string) => void
  readonly onPlan: () => void
}

/** Adds settings that the flag does not have in the selected environment. */
export function MoreSettings({ flag, onAdd, onPlan }: MoreSettingsProps) {
  if (!may('write')) return null
  const { targeting } = settingsIn(flag, environment.value)
  const { rules = [], prerequisites = [], overrides = {}, offVariation } = targeting
  const add = (name: string, change: () => void) => () => {
    onAdd(name)
    change()
  }
  const offers = [
    { label: texts.schedule.plan, run: onPlan },
    offVariation !== undefined &&
      !weeklyHours(rules) && {
        label: taskTexts.weeklyHours.add,
        run: add('hours', () => setHours(rules, newWindow())),
      },
    prerequisites.length === 0 &&
      flags.value.size > 1 && {
        label: taskTexts.prerequisites.add,
        run: add('prerequisites', () => setPart('prerequisites', [firstPrerequisite(flag)])),
      },
    Object.keys(overrides).length === 0 && {
      label: texts.targeting.addException,
      run: add('overrides', () => setPart('overrides', firstException(flag))),
    },
  ]
  return (
    <footer class="offers">
      {offers.map(
        (offer) =>
          offer && (
            <Button look="ghost" icon="plus" onClick={offer.run}>
              {offer.label}
            </Button>
          ),
      )}
    </footer>
  )
}
