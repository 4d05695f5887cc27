import { describeSettings } from '../../../../authoring/description/settings-text.ts'
import { cancelChange, listChangeTimes } from '../../../../authoring/edits/schedule-change.ts'
import type { Flag } from '../../../../evaluation/model/model.ts'
import { RemoveButton } from '../../../components/button.tsx'
import { formatExactTime, now } from '../../../components/format.ts'
import { Card } from '../../../components/layout.tsx'
import { updateDraft } from '../../../state/drafts.ts'
import { environment, hasPermission } from '../../../state/scope.ts'
import { texts } from '../../../texts.ts'

const t = texts.schedule

/** Lists the coming changes in the selected environment by what users get, which combines switch and percentage. */
export function ScheduleCard({ flag }: { readonly flag: Flag }) {
  const name = environment.value
  const times = listChangeTimes(flag, name, now.value)
  if (times.length === 0) return null
  return (
    <Card heading={t.heading}>
      <ul class="body steps">
        {times.map((atMs) => (
          <li key={atMs}>
            <time dateTime={new Date(atMs).toISOString()}>{formatExactTime(atMs)}</time>
            <b class="grow">{describeSettings(flag, name, atMs)}</b>
            {hasPermission('write') && (
              <RemoveButton
                label={t.cancel(formatExactTime(atMs))}
                onClick={() => updateDraft(cancelChange(flag, name, atMs) as Flag)}
              />
            )}
          </li>
        ))}
      </ul>
    </Card>
  )
}
