import { buildApiPath } from '../../../dashboard/api/client.ts'
import { now } from '../../../dashboard/components/format.ts'
import type { UsageSource } from '../../../dashboard/page-feature.ts'
import { namespace } from '../../../dashboard/state/scope.ts'
import { type ResponseState, useResponse } from '../../../dashboard/state/use-response.ts'
import type { AllUsage, FlagUsage, StaleReport } from '../schemas.ts'

const minuteMs = 60_000
const hourMs = 3_600_000
/** Days without evaluations after which the list of flags marks a flag as stale. */
const staleDays = 30

/** Updates every minute. */
export const useDay: UsageSource['useDay'] = (environment) => {
  const query = { namespace: namespace.value, environment, hours: 24 }
  const { body, problem } = useResponse<AllUsage>('/usage', query, Math.floor(now.value / minuteMs))
  return {
    body: body && new Map(body.flags.map(({ key, hours }) => [key, hours])),
    problem,
    partial: body?.uncounted ? true : body?.partial,
  }
}

export const useFlagUsage: UsageSource['useFlagUsage'] = ({ namespace, key }, query, version) =>
  useResponse<FlagUsage>(`${buildApiPath('flags', key)}/usage`, { namespace, ...query }, version)

/** Returns the stale flags of the namespace. Updates every hour. */
export function useStale(days: number): ResponseState<StaleReport> {
  return useResponse<StaleReport>(
    '/reports/stale',
    { namespace: namespace.value, days },
    Math.floor(now.value / hourMs),
  )
}

export const useStaleFlags: UsageSource['useStaleFlags'] = () => {
  const { body, problem } = useStale(staleDays)
  return { body: body && new Map(body.flags.map((flag) => [flag.key, flag])), problem }
}
