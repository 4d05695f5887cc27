import type { ListedStop } from '../../schemas/stops.ts'
import { Problem } from '../api/client.ts'
import type { Flag } from '../api/types.ts'
import { EnvironmentBadge } from '../components/reason-dialog.tsx'
import { NotLoaded } from '../components/states.tsx'
import { Ago } from '../components/time.tsx'
import { flagPath } from '../screens/paths.ts'
import { flags, namespace } from '../state/scope.ts'
import { unlessForbidden, useResponse } from '../state/use-response.ts'
import { texts } from '../texts.ts'

const t = texts.stops
/** More would push the list below out of view. */
const shownMax = 5

interface StopsProps {
  /** Default: all flags. */
  readonly flag?: Flag
  /** Default: all environments. */
  readonly environment?: string
}

/** Shows the emergencies that keep flags off or hold their rollouts, the newest first. */
export function Stops({ flag, environment }: StopsProps) {
  const query = { namespace: namespace.value, key: flag?.key, environment, held: 'true' }
  const { body, problem } = useResponse<{ readonly stops: readonly ListedStop[] }>(
    '/stops',
    query,
    flag?.version ?? flags.value,
  )
  // The response for another flag stays until the next one arrives.
  const stops = (body?.stops ?? []).filter(({ key }) => key === (flag?.key ?? key))
  const isEarlierRelease = problem instanceof Problem && problem.status === 404
  const lines = stops.map((stop) => (
    <StopLine key={stop.version + stop.key + stop.environment} stop={stop} isLinked={!flag} />
  ))
  return (
    <>
      <NotLoaded what="stops" problem={isEarlierRelease ? undefined : unlessForbidden(problem)} />
      {lines.slice(0, shownMax)}
      {lines.length > shownMax && (
        <details>
          <summary>{t.more(lines.length - shownMax)}</summary>
          {lines.slice(shownMax)}
        </details>
      )}
    </>
  )
}

function StopLine({ stop, isLinked }: { readonly stop: ListedStop; readonly isLinked: boolean }) {
  const { key, environment, action, at, by = t.unknownAuthor, reason } = stop
  return (
    <p class="strip stopped">
      <b>{t.stopped}</b>
      <EnvironmentBadge name={environment} />
      <span>
        <bdi>{by}</bdi> {t.deeds[action]} <bdi class="mono">{isLinked ? <a href={flagPath(key)}>{key}</a> : key}</bdi>,{' '}
        <Ago at={at} />
        {reason && (
          <>
            : <bdi>{reason}</bdi>
          </>
        )}
      </span>
    </p>
  )
}
