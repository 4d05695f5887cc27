import { clusterNow } from '../../base/cluster-clock.ts'
import { allNamespaces } from '../../base/register-keys.ts'

export function formatEnvironmentSuffix(environment: string | undefined): string {
  return environment === undefined || environment === 'default' ? '' : ` in ${environment}`
}

export function formatTimeSuffix(at: string | undefined): string {
  return at === undefined ? '' : ` from ${at}`
}

/** Describes the schedule that an immediate change cancels. Returns '' if no steps were left. */
export function describeCanceledSchedule(key: string, steps: readonly { readonly at: string }[]): string {
  const next = steps.find(({ at }) => Date.parse(at) > clusterNow())
  return next ? ` This canceled the schedule for ${key}, whose next step was at ${next.at}.` : ''
}

/** Names the environment of a protection or freeze, and its namespace unless that is `default`. */
export function describeRestrictionScope({
  namespace,
  environment,
}: {
  readonly namespace: string
  readonly environment: string
}): string {
  if (namespace === allNamespaces) return `${environment} in all namespaces`
  return namespace === 'default' ? environment : `${environment} in the namespace ${namespace}`
}
