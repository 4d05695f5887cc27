import type { DocumentFormat } from '../../base/document-formats.ts'
import { nodeTime } from '../../base/node-time.ts'
import type { Scope } from '../../base/scope.ts'
import { sdkReport } from '../../counters/key-uses.ts'
import type { Json } from '../../evaluation/model/model.ts'
import type { RouteServices } from '../services.ts'

export type CountDeps = Pick<RouteServices, 'catalog' | 'meter'>

/** Evaluations of one flag that an SDK has made locally. */
export interface ReportedFlag {
  readonly key: string
  /** The number of evaluations, for flags that do not exist. */
  readonly total: number
  /** Returns the number of evaluations per variation. */
  countByVariation(variations: Readonly<Record<string, Json>>): Iterable<readonly [variation: string, times: number]>
}

/** Counts reported evaluations as usage. The reports do not contain the rule that applied. */
export function countReported(
  { catalog: { ruleset }, meter }: CountDeps,
  { namespace, environment }: Scope,
  { key, total, countByVariation }: ReportedFlag,
  userAgent: string | undefined,
): void {
  const flag = ruleset.find(namespace, environment, key)
  const definition = ruleset.flag(namespace, key)
  if (!flag || !definition) {
    if (total > 0) meter.countMissing({ namespace, environment, key }, total)
    return
  }
  for (const [variation, times] of countByVariation(definition.variations))
    if (times > 0) meter.countReported(flag, { variation, reason: 'TARGETING_MATCH' }, times, userAgent)
}

/** Records that a vendor's SDKs send reports, which decides whether a flag without counts is really unused. */
export function noteReport(
  { catalog: { ruleset }, keyUses }: Pick<RouteServices, 'catalog' | 'keyUses'>,
  format: DocumentFormat,
  { namespace, environment }: Scope,
): void {
  // Clients can invent namespaces and environments.
  if (ruleset.isUsed(namespace))
    keyUses.note(sdkReport(format, namespace, ruleset.environment(namespace, environment)), nodeTime.wallMs())
}
