import { useState } from 'preact/hooks'
import { buildApiPath } from '../../../dashboard/api/client.ts'
import type { Flag } from '../../../dashboard/api/types.ts'
import { formatCount, now } from '../../../dashboard/components/format.ts'
import { Card } from '../../../dashboard/components/layout.tsx'
import { Segmented } from '../../../dashboard/components/segmented.tsx'
import { Empty, ErrorMessage } from '../../../dashboard/components/states.tsx'
import { Variation } from '../../../dashboard/flags/variation.tsx'
import { pickVariationStyle } from '../../../dashboard/flags/variation-style.ts'
import { flagPath } from '../../../dashboard/screens/paths.ts'
import { environment, namespace } from '../../../dashboard/state/scope.ts'
import { useResponse } from '../../../dashboard/state/use-response.ts'
import { texts } from '../../../dashboard/texts.ts'
import { LastEvaluation } from './last-evaluation.tsx'
import { usageTexts as t } from './texts.ts'
import { type Bar, buildBars, type Counted, computeBoundaries } from './usage-bars.ts'
import { UsageChart } from './usage-chart.tsx'

const spans: readonly number[] = [24, 7 * 24, 30 * 24]
const minuteMs = 60_000

interface FlagUsage {
  readonly lastEvaluatedAt: string | null
  readonly counts: readonly Counted[]
  readonly clients: readonly string[]
  readonly services?: readonly string[]
}

/** Shows the evaluations in the selected environment over time, the served variations, and the clients. */
export function Usage({ flag }: { readonly flag: Flag }) {
  const [hours, setHours] = useState(spans[0] as number)
  const minute = Math.floor(now.value / minuteMs)
  const boundaries = computeBoundaries(hours, minute * minuteMs)
  const scope = { namespace: namespace.value, environment: environment.value }
  const query = { ...scope, from: new Date((boundaries[0] as number) + 1).toISOString(), by: 'hourAndVariation' }
  const { body, problem } = useResponse<FlagUsage>(`${buildApiPath('flags', flag.key)}/usage`, query, minute)
  if (problem) return <ErrorMessage problem={problem} />
  if (!body) return <div class="card waiting" aria-busy="true" />
  const bars = buildBars(body.counts, boundaries)
  const total = bars.reduce((sum, bar) => sum + bar.total, 0)
  return (
    <div class="stack">
      <Card
        heading={t.evaluations(total)}
        head={
          <>
            {body.lastEvaluatedAt && (
              <span class="quiet">
                {t.last} <LastEvaluation at={body.lastEvaluatedAt} />
              </span>
            )}
            <span class="grow" />
            <Segmented
              label={texts.filters.period}
              options={spans}
              value={hours}
              getLabel={t.span}
              onChoose={setHours}
            />
          </>
        }
      >
        {total > 0 ? <UsageChart flag={flag} bars={bars} isDaily={hours > 24} /> : <NotUsed flag={flag} />}
      </Card>
      {total > 0 && <Variations flag={flag} bars={bars} total={total} clients={body.services ?? body.clients} />}
    </div>
  )
}

function NotUsed({ flag }: { readonly flag: Flag }) {
  return (
    <Empty icon="stale" heading={t.emptyHeading(environment.value)} text={t.emptyText}>
      <a class="btn" href={flagPath(flag.key, 'use')}>
        {t.showCode}
      </a>
    </Empty>
  )
}

interface VariationsProps {
  readonly flag: Flag
  readonly bars: readonly Bar[]
  readonly total: number
  readonly clients: readonly string[]
}

function Variations({ flag, bars, total, clients }: VariationsProps) {
  const counts = new Map<string, number>()
  for (const bar of bars) for (const [name, part] of bar.counts) counts.set(name, (counts.get(name) ?? 0) + part)
  return (
    <Card heading={t.answers}>
      <ul class="shares">
        {[...counts]
          .sort(([, a], [, b]) => b - a)
          .map(([name, part]) => (
            <li>
              <Variation flag={flag} name={name || texts.none} />
              <svg width="100%" height="10" aria-hidden="true">
                <rect
                  width={`${(part / total) * 100}%`}
                  height="10"
                  rx="2"
                  fill={`url(#p${pickVariationStyle(flag, name) || 2})`}
                />
              </svg>
              <span class="num">
                {Math.round((part / total) * 1_000) / 10}% · {formatCount(part)}
              </span>
            </li>
          ))}
      </ul>
      {clients.length > 0 && (
        <p class="stat">
          <span class="quiet">{t.askedBy}</span>
          <span>{clients.join(', ')}</span>
        </p>
      )}
    </Card>
  )
}
