import { useMemo } from 'preact/hooks'
import { subjectsText } from '../../authoring/description/settings-text.ts'
import { clusterNow } from '../../base/cluster-clock.ts'
import { settingsIn } from '../../evaluation/model/effective-settings.ts'
import { servedIn } from '../../evaluation/model/served.ts'
import type { Flag } from '../api/types.ts'
import { percent } from '../components/format.ts'
import { EnvironmentBadge } from '../components/reason-dialog.tsx'
import { NotLoaded } from '../components/states.tsx'
import { useFeatures } from '../page-feature.ts'
import { texts } from '../texts.ts'
import { Variation } from './variation.tsx'

const t = texts.switchOn
const dayMs = 86_400_000

/** Returns the evaluations of a flag in the last day, or undefined if no feature counts them. */
function useDayOf(flag: Flag, environment: string) {
  const from = useMemo(() => new Date(clusterNow() - dayMs).toISOString(), [])
  return useFeatures().usage?.useFlagUsage(flag, { environment, from })
}

interface EvaluationsProps {
  readonly keys: readonly string[]
  /** '' for all environments. */
  readonly environment: string
  /** True if the change breaks programs that still evaluate the flags. */
  readonly isGrave?: boolean
}

/** Shows how many evaluations a day a change of several flags affects. */
export function Evaluations({ keys, environment, isGrave }: EvaluationsProps) {
  const counts = useFeatures().usage?.useDay(environment)
  if (!counts) return null
  const { body: day, problem, partial } = counts
  if (problem) return <NotLoaded what="evaluations" problem={problem} />
  if (!day) return <p class="quiet">{t.counting}</p>
  const count = keys.flatMap((key) => day.get(key) ?? []).reduce((sum, hour) => sum + hour, 0)
  return (
    <p class={isGrave && count > 0 ? 'bad-t' : 'quiet'}>
      {t.evaluations(count)}
      {partial && ` ${t.partial}`}
    </p>
  )
}

/** Shows how many evaluations a day the deletion of a flag affects. */
export function StillUsed({ flag, environment }: AudienceProps) {
  const counts = useDayOf(flag, environment)
  if (!counts) return null
  const { body, problem } = counts
  if (problem) return <NotLoaded what="evaluations" problem={problem} />
  if (!body) return <p class="quiet">{t.counting}</p>
  if (body.evaluations === 0) return null
  return (
    <p class="bad-t">
      {t.evaluations(body.evaluations)} <EnvironmentBadge name={environment} />
    </p>
  )
}

interface AudienceProps {
  readonly flag: Flag
  readonly environment: string
}

/** Shows the variations that users get from a flag that is on, and how many evaluations a day that affects. */
export function Audience({ flag, environment }: AudienceProps) {
  const { body, problem } = useDayOf(flag, environment) ?? {}
  const { rules = [], overrides = {}, fallthrough } = settingsIn(flag, environment).targeting
  const weights = servedIn(flag, environment, clusterNow()).weights.filter(({ weight }) => weight > 0)
  const first = rules.length + Object.values(overrides).reduce((sum, one) => sum + Object.keys(one).length, 0)
  return (
    <div class="audience">
      <p>
        {weights.map(({ variation, weight }, index) => (
          <>
            {index > 0 && (index === weights.length - 1 ? ` ${t.and} ` : ', ')}
            <b>{percent(weight)}</b>{' '}
            {index === 0 && (
              <>
                {t.of(subjectsText(fallthrough))} <EnvironmentBadge name={environment} /> {t.get}{' '}
              </>
            )}
            <Variation flag={flag} name={variation} />
          </>
        ))}
      </p>
      <p class="quiet">
        {body && t.evaluations(body.evaluations)} {first > 0 && t.first(first)}
      </p>
      <NotLoaded what="evaluations" problem={problem} />
    </div>
  )
}
