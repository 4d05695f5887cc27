import { describeShares } from '../../authoring/description/settings-text.ts'
import { capitalize } from '../../authoring/description/words.ts'
import { findDefaultRollout, resolveDefaultResult } from '../../evaluation/model/served.ts'
import { describeStopOrigin } from '../../evaluation/model/stop.ts'
import type { ListedStop } from '../../schemas/stops.ts'
import { Problem } from '../api/client.ts'
import type { Flag } from '../api/types.ts'
import { now } from '../components/format.ts'
import { EnvironmentBadge } from '../components/reason-dialog.tsx'
import { NotLoaded } from '../components/states.tsx'
import { Ago } from '../components/time.tsx'
import { Panels } from '../frame/panels.tsx'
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
  /** True to offer how to continue. */
  readonly hasActions?: boolean
  /** True to include plain switch-offs. */
  readonly hasPlain?: boolean
}

/** Shows the emergencies that keep flags off or hold their rollouts, the newest first. */
export function Stops({ flag, environment, hasActions, hasPlain }: StopsProps) {
  const query = { namespace: namespace.value, key: flag?.key, environment, held: hasPlain ? undefined : 'true' }
  const { body, problem } = useResponse<{ readonly stops: readonly ListedStop[] }>(
    '/stops',
    query,
    flag?.version ?? flags.value,
  )
  // The response for another flag stays until the next one arrives.
  const stops = (body?.stops ?? []).filter(({ key }) => key === (flag?.key ?? key))
  const isEarlierRelease = problem instanceof Problem && problem.status === 404
  const lines = stops.map((stop) => (
    <StopLine
      key={stop.version + stop.key + stop.environment}
      stop={stop}
      isLinked={!flag}
      hasActions={hasActions}
      shownIn={environment}
    />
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

interface StopLineProps extends Pick<StopsProps, 'hasActions'> {
  readonly stop: ListedStop
  readonly isLinked: boolean
  /** The environment of the list, which can inherit a stop of `default`. */
  readonly shownIn: string | undefined
}

function StopLine({ stop, isLinked, hasActions, shownIn = stop.environment }: StopLineProps) {
  const { key, environment, action, at } = stop
  const { author, cause } = describeStopOrigin(stop)
  const flag = flags.value.get(key)
  const isRollout = flag !== undefined && findDefaultRollout(flag, shownIn) !== undefined
  // After a pause, users still have the feature.
  const stateAt = action === 'pause' ? t.pausedAt : t.stoppedAt
  return (
    <div class="strip stopped">
      <b>
        {isRollout ? stateAt(describeShares(flag, resolveDefaultResult(flag, shownIn, now.value).weights)) : t.stopped}
      </b>
      <EnvironmentBadge name={environment} />
      <p>
        <bdi>{author === stop.by ? author : capitalize(author)}</bdi> {t.deeds[action]}{' '}
        <bdi class="mono">{isLinked ? <a href={flagPath(key)}>{key}</a> : key}</bdi>, <Ago at={at} />
        {cause && (
          <>
            : <bdi>{cause}</bdi>
          </>
        )}
      </p>
      {hasActions && isRollout && <Panels place="stop" flag={flag} environment={shownIn} />}
    </div>
  )
}
