import type { Audit, AuditEntry, Flag } from '../../../dashboard/api/types.ts'
import { describeChange, listDifferences } from '../../../dashboard/changes/lines.ts'
import { formatClockTime, formatDay } from '../../../dashboard/components/format.ts'
import { NotLoaded } from '../../../dashboard/components/states.tsx'
import { flagPath } from '../../../dashboard/screens/paths.ts'
import { environment } from '../../../dashboard/state/scope.ts'
import { useResponse } from '../../../dashboard/state/use-response.ts'
import type { Bar } from './usage-bars.ts'

/** Maximum number of markers, so that each is at least 24 pixels wide on phones. */
const markersMax = 12

/** Marks changes of the flag above the chart. Each marker opens its newest change in the history. */
export function UsageChanges({ flag, bars }: { readonly flag: Flag; readonly bars: readonly Bar[] }) {
  const startMs = bars[0]?.fromMs ?? 0
  const endMs = bars.at(-1)?.toMs ?? 0
  const from = new Date(startMs).toISOString()
  const { body, problem } = useResponse<Audit>(
    '/audit',
    { namespace: flag.namespace, key: flag.key, from, limit: 100 },
    flag.version,
  )
  if (problem) return <NotLoaded what="changes" problem={problem} />
  const computePosition = ({ at }: AuditEntry) => (Date.parse(at) - startMs) / (endMs - startMs)
  const markers = new Map<number, AuditEntry[]>()
  for (const entry of body?.entries.filter(isVisibleHere) ?? []) {
    const slot = Math.floor(computePosition(entry) * markersMax)
    markers.set(slot, [...(markers.get(slot) ?? []), entry])
  }
  return (
    <div class="markers">
      {[...markers].map(([slot, entries]) => (
        <>
          {entries.map((entry) => (
            <i style={{ left: `${computePosition(entry) * 100}%` }} />
          ))}
          <a
            href={`${flagPath(flag.key, 'history')}#${entries[0]?.version}`}
            style={{ left: `${((slot + 0.5) / markersMax) * 100}%` }}
            title={entries.map(describe).join('\n')}
            aria-label={`${entries.length}: ${entries.map(describe).join('. ')}`}
          >
            {entries.length}
          </a>
        </>
      ))}
    </div>
  )
}

function isVisibleHere({ kind, before, after }: AuditEntry): boolean {
  if (kind !== 'flag') return false
  return listDifferences(before, after).some((one) => (one.environment ?? environment.value) === environment.value)
}

/** `12 Dec 14:02, jonas: Everyone else gets on instead of off` */
function describe(entry: AuditEntry): string {
  const time = new Date(entry.at)
  return `${formatDay(time)} ${formatClockTime(time)}, ${entry.actor.name}: ${describeChange(entry)}`
}
