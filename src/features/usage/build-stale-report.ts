import { nodeTime } from '../../base/node-time.ts'
import { forEachYielding, yieldEvery } from '../../base/pauses/yield-every.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { KeyUses } from '../../counters/key-uses.ts'
import { listScheduledInstants } from '../../evaluation/compile/time/scheduled-instants.ts'
import { indexDependents } from '../../evaluation/model/dependents.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import { collectFlagReferences, collectSegmentReferences, findReachable } from '../../evaluation/model/references.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { FlagTotals } from './model/all-usage.ts'
import { type AllUsage, flagName, readAllUsage } from './model/all-usage.ts'
import { parseClients } from './model/clients.ts'
import { findReleasedVariation, pickDecidingEnvironments } from './model/finished-flags.ts'
import { findSoleVariation, findStaleReasons } from './model/stale-flags.ts'
import type { Usage } from './model/usage.ts'
import { listUncountedSdks } from './uncounted-sdks.ts'

const dayMs = 86_400_000
/** Days without evaluations after which a service no longer uses a flag. They include weekly jobs. */
const recentDays = 7

interface StaleQuery {
  /** Default: all. */
  readonly namespaces?: readonly string[] | undefined
  readonly days: number
  /** Names clients that are not counted. */
  readonly keyUses?: Pick<KeyUses, 'startingWith'>
}

/**
 * Returns the response of `GET /reports/stale`: the flags that no longer decide anything, and what still uses each of
 * them.
 */
export async function buildStaleReport(
  catalog: Catalog,
  usage: Usage,
  { namespaces = catalog.ruleset.namespaces(), days, keyUses }: StaleQuery,
) {
  const now = nodeTime.now()
  const wants = ({ namespace }: { readonly namespace: string }) => namespaces.includes(namespace)
  const readUsage = (period: number) =>
    yieldEvery(readAllUsage(usage, now, { fromMs: now.wallMs - period * dayMs, hours: 0, wants }))
  const used = await readUsage(days)
  const recent = days === recentDays ? used : await readUsage(recentDays)
  const flags: NonNullable<ReturnType<StaleChecker['stale']>>[] = []
  const finished: NonNullable<ReturnType<StaleChecker['finished']>>[] = []
  for (const namespace of namespaces) {
    const uncounted = keyUses
      ? listUncountedSdks(keyUses, catalog.ruleset, (scope) => scope.namespace === namespace)
      : []
    const judge = createStaleChecker(catalog, namespace, { used, recent, uncounted, days, nowMs: now.wallMs })
    await forEachYielding(catalog.ruleset.flags(namespace), (flag) => {
      const [stale, released] = [judge.stale(flag), judge.finished(flag)]
      if (stale) flags.push(stale)
      if (released) finished.push(released)
    })
  }
  return {
    days,
    partial: used.isPartial || undefined,
    countedSince: new Date(used.countedSinceMs).toISOString(),
    flags,
    finished,
  }
}

interface UsageWindows {
  readonly used: AllUsage
  readonly recent: AllUsage
  readonly uncounted: readonly string[]
  readonly days: number
  readonly nowMs: number
}

type StaleChecker = ReturnType<typeof createStaleChecker>

/** Returns functions that return the entry of a stale or finished flag, and undefined for others. */
function createStaleChecker(
  { ruleset }: Catalog,
  namespace: string,
  { used, recent, uncounted, days, nowMs }: UsageWindows,
) {
  const environments = pickDecidingEnvironments([...ruleset.others(namespace).environments.keys()])
  let namedBy: ReturnType<typeof indexDependents> | undefined

  /** Missing counts prove nothing, so the flag must have been observed for the whole period. */
  function isUnused(flag: Flag): boolean {
    return findStaleReasons(toAgingFlag(flag), recent, recentDays * dayMs, nowMs).includes('unused')
  }

  function buildEntry(flag: Flag, totals: FlagTotals | undefined) {
    const { key, owner, lifecycle, expectedUntil } = flag
    namedBy ??= indexDependents(ruleset, namespace)
    const { flags = [], segments = [] } = namedBy.get(key) ?? {}
    const { clients, services } = parseClients(totals?.clients ?? [])
    const lastEvaluatedAt = totals?.lastEvaluatedMs ? new Date(totals.lastEvaluatedMs).toISOString() : null
    const blockedBy = {
      flags,
      segments,
      clients: [...clients, ...uncounted],
      ...(services.length > 0 && { services: [...services, ...uncounted] }),
    }
    const removable = isUnused(flag) && flags.length + segments.length + uncounted.length === 0
    return {
      namespace,
      key,
      lastEvaluatedAt,
      owner,
      lifecycle,
      expectedUntil,
      blockedBy,
      removable,
      ...(uncounted.length > 0 && { uncounted }),
    }
  }

  return {
    stale(flag: Flag) {
      const aging = { ...toAgingFlag(flag), released: findReleasedVariation(flag, environments, nowMs) }
      const reasons = findStaleReasons(aging, used, days * dayMs, nowMs).filter(
        (reason) => reason !== 'oneSided' || !willChange(ruleset, flag, nowMs),
      )
      if (reasons.length === 0) return undefined
      const totals = used.flags.get(flagName(namespace, flag.key))
      return {
        ...buildEntry(flag, totals),
        reasons,
        ...(reasons.includes('oneSided') && { variation: findSoleVariation(aging, totals) }),
      }
    },
    finished(flag: Flag) {
      const variation = findReleasedVariation(flag, environments, nowMs)
      if (variation === undefined) return undefined
      return { ...buildEntry(flag, recent.flags.get(flagName(namespace, flag.key))), variation }
    },
  }
}

/** True if time alone will change the flag or anything that it refers to. The flag will then return other values. */
function willChange({ flag, segment }: Ruleset, { namespace, key }: Flag, nowMs: number): boolean {
  const findReferences = (name: string) => {
    const definition = flag(namespace, name)
    return definition
      ? [definition, ...Object.values(definition.environments ?? {})].map((one) => collectFlagReferences(one))
      : []
  }
  const flags = findReachable([key], (name) =>
    findReferences(name).flatMap((references) => [...references.flags.keys()]),
  )
  const named = [...flags].flatMap((name) => findReferences(name).flatMap(({ segments }) => [...segments.keys()]))
  const segments = findReachable(named, (name) => {
    const definition = segment(namespace, name)
    return definition ? collectSegmentReferences(definition).segments.keys() : []
  })
  const definitions = [...flags].map((name) => flag(namespace, name))
  return [...definitions, ...[...segments].map((name) => segment(namespace, name))].some(
    (definition) => definition && listScheduledInstants(definition).some(({ atMs }) => atMs > nowMs),
  )
}

function toAgingFlag({
  namespace,
  key,
  createdAt,
  lifecycle,
  expectedUntil,
}: Flag): Parameters<typeof findStaleReasons>[0] {
  return {
    namespace,
    key,
    createdMs: Date.parse(createdAt),
    ...(lifecycle && { lifecycle }),
    ...(expectedUntil !== undefined && { expectedUntilMs: Date.parse(expectedUntil) }),
  }
}
