import type { Warning } from '../authoring/warnings/warning.ts'
import { nodeTime } from '../base/node-time.ts'
import type { Steps } from '../base/pauses/steps.ts'
import { abbreviateList } from '../base/text/list-text.ts'
import type { Permissions } from '../catalog/audit-log/permissions.ts'
import type { Surroundings } from '../catalog/warnings/change-warnings.ts'
import type { Existing } from '../evaluation/compile/check/check-references.ts'
import { findTransitiveDependents } from '../evaluation/model/dependents.ts'
import { defaultEnvironment, getEffectiveSettings, pickTargeting } from '../evaluation/model/effective-settings.ts'
import { findRenameTarget } from '../evaluation/model/former-key.ts'
import type { EnvironmentSettings, FlagDefinition, RolloutAlgorithm } from '../evaluation/model/model.ts'
import { resolveDefaultResult } from '../evaluation/model/served.ts'
import { sameJson } from '../evaluation/model/values/same-json.ts'
import type { Sdks, SdkUses } from './sdk-uses.ts'
import type { Mismatch } from './translate-closest.ts'

/** Flags that a warning names. */
const dependentsNamed = 5

/** Warns that an environment's SDKs will serve something other than a flag, which nothing else would reveal. */
export function sdkWarnings(
  connected: ReadonlyMap<string, readonly Sdks[]>,
  flag: FlagDefinition,
  result: Existing,
  former: FlagDefinition = flag,
): readonly Warning[] {
  return [...connected].flatMap(([environment, sdks]) => buildWarning(flag, environment, sdks, result, former))
}

/** Warns that SDKs lose flags because a write changes a flag or segment on which these depend. */
export function* dependentSdkWarnings(
  uses: SdkUses,
  write: Surroundings,
  permissions: Permissions,
): Steps<readonly Warning[]> {
  const warnings: Warning[] = []
  for (const [namespace, changes] of Map.groupBy(write.changes, (change) => change.namespace)) {
    const connected = uses.connected(namespace, permissions)
    if (connected.size === 0 || changes.every(({ before }) => before === null)) continue
    const dependents = yield* findTransitiveDependents(write.stored, namespace, changes)
    const flags = dependents.filter((flag) => findRenameTarget(flag) === undefined)
    for (const [environment, all] of connected) {
      // Hidden environments all count as `default`.
      const distinct = new Map(all.map((sdks) => [sdks.server, sdks]))
      for (const sdks of distinct.values()) warnings.push(...(yield* lossesAmong(flags, environment, sdks, write)))
    }
  }
  return warnings
}

function* lossesAmong(
  flags: readonly FlagDefinition[],
  environment: string,
  sdks: Sdks,
  { before, after }: Surroundings,
): Steps<readonly Warning[]> {
  const mismatches = new Map<FlagDefinition, Mismatch>()
  for (const flag of flags) {
    yield
    const isOn = changed(flag, environment, { enabled: true })
    const mismatch = sdks.findMismatch(isOn, after)
    if (mismatch) mismatches.set(isOn, mismatch)
  }
  // A second pass, because only one version of a long segment is cached.
  for (const [flag, mismatch] of mismatches) {
    yield
    if (sameJson(sdks.findMismatch(flag, before), mismatch)) mismatches.delete(flag)
  }
  const [first] = mismatches
  if (!first) return []
  const [{ key }, mismatch] = first
  const keys = Array.from(mismatches.keys(), (flag) => flag.key)
  const loss = lossText([sdks], abbreviateList(keys, dependentsNamed), environment, mismatch)
  return [{ code: 'SDK_UNSUPPORTED', path: '', message: `${loss} The reason for ${key}: ${mismatch.reason}.` }]
}

/** Returns one warning for all SDKs of an environment, because a rollout has only one algorithm. */
function buildWarning(
  flag: FlagDefinition,
  environment: string,
  connected: readonly Sdks[],
  result: Existing,
  former: FlagDefinition,
): readonly Warning[] {
  // SDKs receive every flag that is off. The mistake would show only after a user turns the flag on.
  const isOn = changed(flag, environment, { enabled: true })
  const failing = connected.filter(({ findMismatch }) => findMismatch(isOn, result) !== undefined)
  const [first] = failing
  const mismatch = first?.findMismatch(isOn, result)
  if (!first || !mismatch) return []
  const { targeting, locate } = getEffectiveSettings(flag, environment)
  const { fallthrough } = targeting
  const isServed = ({ findMismatch }: Sdks, algorithm: RolloutAlgorithm) => {
    if (!fallthrough || !('rollout' in fallthrough)) return false
    const rollout = { ...fallthrough.rollout, algorithm }
    return !findMismatch(changed(isOn, environment, { fallthrough: { rollout } }), result)
  }
  const algorithm = first.algorithms.find((one) => connected.every((sdks) => isServed(sdks, one)))
  const isConflict = failing.every((sdks) => sdks.algorithms.some((one) => isServed(sdks, one)))
  const advice =
    algorithm !== undefined
      ? `To fix this, use the algorithm "${algorithm}", which rebuckets users. ${settingAdvice(flag, first)}`
      : isConflict
        ? `No bucketing algorithm works for the ${formatServers(connected)} SDKs at once. Use the algorithm of the SDK that evaluates this flag (${formatAlgorithms(connected)}), or give each vendor its own namespace.`
        : `This is because ${mismatch.reason}.`
  // Responses omit the warnings that a flag already had, so this one must differ when it takes effect.
  const isOnNow = (one: FlagDefinition) => resolveDefaultResult(one, environment, nodeTime.wallMs()).enabled
  const isEdited = !sameJson(
    pickTargeting(targeting),
    pickTargeting(getEffectiveSettings(former, environment).targeting),
  )
  const isRepeated =
    isEdited &&
    mismatch.fallback !== undefined &&
    first.findMismatch(changed(former, environment, { enabled: true }), result)
  const turnsOn = isOnNow(flag) && !isOnNow(former)
  const start = turnsOn
    ? 'This change turns the flag on. '
    : isRepeated
      ? 'This flag is still not fully supported. '
      : ''
  const message = `${start}${lossText(failing, flag.key, environment, mismatch)} ${advice}`
  return [{ code: 'SDK_UNSUPPORTED', path: locate('fallthrough'), message, ...(algorithm && { algorithm }) }]
}

function lossText(
  sdks: readonly Sdks[],
  flags: string,
  environment: string,
  { isOmitted, fallback }: Mismatch,
): string {
  const start = `Services that use ${formatServers(sdks)} SDKs will not receive ${flags} in ${environment}`
  if (isOmitted) return `${start}, and will use the default in their code.`
  const served = fallback === undefined ? 'the default in their code to some' : `"${fallback}" to some or all`
  return `${start} exactly as configured, and will serve ${served} users instead.`
}

function settingAdvice({ namespace }: FlagDefinition, { algorithms: [algorithm] }: Sdks): string {
  const place = namespace === 'default' ? '' : ` -n ${namespace}`
  return `To select it for all new percentages, run: flags-mesh default-algorithm ${algorithm}${place}`
}

function formatAlgorithms(sdks: readonly Sdks[]): string {
  return [...new Set(sdks.map(({ algorithms: [algorithm] }) => `"${algorithm}"`))].join(' or ')
}

function formatServers(sdks: readonly Sdks[]): string {
  return [...new Set(sdks.map(({ server }) => server))].join(' and ')
}

function changed(flag: FlagDefinition, environment: string, settings: EnvironmentSettings): FlagDefinition {
  if (environment === defaultEnvironment) return { ...flag, ...settings } as FlagDefinition
  const { environments = {} } = flag
  return { ...flag, environments: { ...environments, [environment]: { ...environments[environment], ...settings } } }
}
