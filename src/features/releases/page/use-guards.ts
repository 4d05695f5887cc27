import { useMemo } from 'preact/hooks'
import { formatExactTime, now } from '../../../dashboard/components/format.ts'
import type { GuardBadge, UseGuards } from '../../../dashboard/page-feature.ts'
import { flags, namespace } from '../../../dashboard/state/scope.ts'
import { useResponse } from '../../../dashboard/state/use-response.ts'
import type { GuardFinding } from '../model/guard-findings.ts'
import { describeGuardState, findingName } from '../model/guard-findings.ts'
import { waitingText } from '../model/release-text.ts'
import type { GuardedRollout } from '../schemas.ts'

/** Refreshes on the dashboard's clock tick, and whenever flags change. */
export const useGuards: UseGuards = (environment) => {
  const version = useMemo(() => ({}), [now.value, flags.value])
  const query = { namespace: namespace.value, environment }
  const { body, problem } = useResponse<{ readonly rollouts: readonly GuardedRollout[] }>('/guards', query, version)
  const evidence = body?.rollouts.map(({ key, guards, warnings, waiting }) => {
    const badges = guards.map((finding) => createGuardBadge(finding, warnings, findingName(finding, guards)))
    return [key, { badges, waiting: waiting && waitingText(waiting, now.value, formatExactTime) }] as const
  })
  return { body: evidence && new Map(evidence), problem }
}

/** Returns the state of a guard after a name. It has a warning color if the guard lacks data. */
export function createGuardBadge(finding: GuardFinding, warnings: readonly string[], name: string): GuardBadge {
  const { text, isAlarming } = describeGuardState(finding)
  return { text: `${name}: ${text}`, tone: isAlarming ? 'bad' : warnings.length > 0 ? 'warn' : '' }
}
