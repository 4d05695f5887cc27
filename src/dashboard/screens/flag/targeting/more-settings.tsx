import { findWeeklyHours } from '../../../../authoring/edits/weekly-hours.ts'
import { getEffectiveSettings } from '../../../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../../api/types.ts'
import { Button } from '../../../components/button.tsx'
import { Panels } from '../../../frame/panels.tsx'
import { setPart } from '../../../state/drafts.ts'
import { environment, flags, hasPermission } from '../../../state/scope.ts'
import { taskTexts } from '../../../texts/tasks.ts'
import { texts } from '../../../texts.ts'
import { setHours } from '../schedule/weekly-hours.tsx'
import { newWindow } from '../schedule/window-fields.tsx'
import { createInitialPrerequisite } from './prerequisites.tsx'

interface MoreSettingsProps {
  readonly flag: Flag
  /** The flag without unsaved changes. */
  readonly stored: Flag
  /** Opens the editor of the added setting. */
  readonly onAdd: (name: string) => void
  readonly onPlan: () => void
}

/** Adds settings that the flag does not have in the selected environment. */
export function MoreSettings({ flag, stored, onAdd, onPlan }: MoreSettingsProps) {
  if (!hasPermission('write')) return null
  const { targeting } = getEffectiveSettings(flag, environment.value)
  const { rules = [], prerequisites = [], overrides = {}, offVariation } = targeting
  const add = (name: string, change: () => void) => () => {
    onAdd(name)
    change()
  }
  const offers = [
    offVariation !== undefined &&
      !findWeeklyHours(rules) && {
        label: taskTexts.weeklyHours.add,
        run: add('hours', () => setHours(rules, newWindow())),
      },
    prerequisites.length === 0 &&
      flags.value.size > 1 && {
        label: taskTexts.prerequisites.add,
        run: add('prerequisites', () => setPart('prerequisites', [createInitialPrerequisite(flag)])),
      },
    Object.keys(overrides).length === 0 && {
      label: texts.targeting.addException,
      run: () => onAdd('overrides'),
    },
  ]
  return (
    <footer class="offers">
      <Button look="ghost" icon="plus" onClick={onPlan}>
        {texts.schedule.plan}
      </Button>
      <Panels place="offers" flag={stored} />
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
