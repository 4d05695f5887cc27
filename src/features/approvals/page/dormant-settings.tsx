import type { Proposal } from '../../../dashboard/api/types.ts'
import { type Difference, listDifferences } from '../../../dashboard/changes/lines.ts'
import { DifferenceList } from '../../../dashboard/flags/difference-list.tsx'
import { texts } from '../../../dashboard/texts.ts'
import { describeSegmentKey } from '../../../evaluation/model/override-keys.ts'
import { sameJson } from '../../../evaluation/model/values/same-json.ts'
import { proposalTexts as t } from './texts.ts'

/** Shows the settings that were saved without approval while they had no effect, and that the proposal puts into use. */
export function DormantSettings({ changes }: Pick<Proposal, 'changes'>) {
  const found = changes
    .map((change) => ({ ...change, dormant: listDormant(change) }))
    .filter(({ dormant }) => dormant.length > 0)
  if (found.length === 0) return null
  return (
    <details class="card">
      <summary>{t.dormant}</summary>
      <p class="body quiet">{t.dormantText}</p>
      <ul class="planned">
        {found.map(({ kind, key, dormant }) => (
          <li>
            <p>
              {kind === 'segment' && texts.entry.kinds.segment}{' '}
              <b class="key" dir="auto">
                {kind === 'segment' ? describeSegmentKey(key) : key}
              </b>
            </p>
            <DifferenceList differences={dormant} />
          </li>
        ))}
      </ul>
    </details>
  )
}

function listDormant({ before, saved, after }: Proposal['changes'][number]): readonly Difference[] {
  if (!before || !saved || !after) return []
  const edits = listDifferences(saved, after)
  return listDifferences(before, after).filter(
    ({ path, added, removed }) =>
      !edits.some((edit) => sameJson([edit.path, edit.added, edit.removed], [path, added, removed])),
  )
}
