import { NotLoaded } from '../components/states.tsx'
import { useFeatures } from '../page-feature.ts'
import { texts } from '../texts.ts'

const t = texts.switchOn

interface EvaluationsProps {
  readonly keys: readonly string[]
  /** '' for all environments. */
  readonly environment: string
  /** True if the change breaks programs that still evaluate the flags. */
  readonly isDestructive?: boolean
}

/** Shows how many evaluations a day a change of several flags affects. */
export function Evaluations({ keys, environment, isDestructive }: EvaluationsProps) {
  const counts = useFeatures().usage?.useDay(environment)
  if (!counts) return null
  const { body: day, problem, partial } = counts
  if (problem) return <NotLoaded what="evaluations" problem={problem} />
  if (!day) return <p class="quiet">{t.counting}</p>
  const count = keys.flatMap((key) => day.get(key) ?? []).reduce((sum, hour) => sum + hour, 0)
  return (
    <p class={isDestructive && count > 0 ? 'bad-t' : 'quiet'}>
      {t.evaluations(count)}
      {partial && ` ${t.partial}`}
    </p>
  )
}
