import type { ComponentChildren } from 'preact'
import { describeSegmentKey } from '../../evaluation/model/override-keys.ts'
import { listDifferences } from '../changes/lines.ts'
import { texts } from '../texts.ts'
import { DifferenceList } from './difference-list.tsx'

/** A change of a flag or segment that is not applied yet. */
export interface Planned {
  readonly kind: 'flag' | 'segment'
  readonly namespace: string
  readonly key: string
  readonly change: keyof typeof texts.import.changes
  readonly before?: object
  readonly after?: object
}

/** Shows a planned change in the same wording as the history. */
export function PlannedChange({
  change: { kind, key, change, before, after },
  children,
}: {
  readonly change: Planned
  readonly children?: ComponentChildren
}) {
  return (
    <li>
      <p>
        {kind === 'segment' && texts.entry.kinds.segment}{' '}
        <b class="key" dir="auto">
          {kind === 'segment' ? describeSegmentKey(key) : key}
        </b>{' '}
        <span class={change === 'deleted' ? 'badge bad' : 'badge'}>{texts.import.changes[change]}</span>
      </p>
      {change === 'updated' && <DifferenceList differences={listDifferences(before ?? null, after ?? null)} />}
      {children}
    </li>
  )
}
