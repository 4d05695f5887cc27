import type { Scope } from '../base/scope.ts'
import { isOnAt } from '../evaluation/compile/time/schedule.ts'
import { getEffectiveSettings, pickTargeting } from '../evaluation/model/effective-settings.ts'
import type { Flag, FlagDefinition, Rollout, Serve, Targeting } from '../evaluation/model/model.ts'
import { resolveWeights } from '../evaluation/model/served.ts'
import { approximateFlag, findFallback } from '../formats/approximate-flag.ts'
import type { SdkTranslator, TranslationSource } from './sdk-format.ts'

/** How what SDKs serve differs from a flag. */
export interface Mismatch {
  readonly reason: string
  /** The variation that some users get instead of theirs. Without it, they get the default in the caller's code. */
  readonly fallback?: string
  /** True if SDKs do not receive the flag at all. */
  readonly isOmitted?: boolean
}

export interface ClosestTranslation<Item> {
  readonly item: Item
  /** Undefined if the translation is exact. */
  readonly mismatch?: Mismatch
}

/** The reasons that a mismatch names. */
const reasonsMax = 3

export function reasonAgainstChild({ server }: { readonly server: string }, parent: string): string {
  return `it depends on "${parent}", which ${server}'s format cannot express`
}

/**
 * Translates a flag exactly if possible, and otherwise to the closest form that gives the feature to nobody extra.
 * Returns the reason if there is no such form. The result holds until the next scheduled step of the flag or a parent.
 */
export function translateClosest<Item>(
  format: SdkTranslator<Item>,
  root: Flag,
  scope: Scope,
  source: TranslationSource,
): ClosestTranslation<Item> | string {
  const parentMismatches = new Map<string, Mismatch | undefined>()

  function findParentMismatch(key: string): Mismatch | undefined {
    if (!parentMismatches.has(key)) {
      // A merge of valid writes can leave circular prerequisites.
      parentMismatches.set(key, undefined)
      const parent = source.flag(key)
      const closest = parent && translateWithParents(parent as Flag)
      if (typeof closest === 'object') parentMismatches.set(key, closest.mismatch)
    }
    return parentMismatches.get(key)
  }

  function translateWithParents(flag: Flag): ClosestTranslation<Item> | string {
    const closest = translateAlone(format, flag, scope, source)
    if (typeof closest === 'string') return closest
    const parent = format.listParents?.(closest.item).find(findParentMismatch)
    if (parent === undefined) return closest
    const current = resolveSettings(flag, scope.environment, source.nowMs)
    const fallback = findFallback(current)
    const mismatch = { reason: reasonAgainstChild(format, parent), fallback }
    // Too many users get a parent's fallback, so a prerequisite that accepts it would let them in.
    const admitsExtra = current.prerequisites?.some(({ flag: key, variations }) =>
      variations.some((variation) => variation === findParentMismatch(key)?.fallback),
    )
    if (!admitsExtra) return { mismatch, ...closest }
    if (fallback === undefined) return mismatch.reason
    const item = format.translate(retarget(current, { fallthrough: { variation: fallback } }), scope, source)
    return typeof item === 'string' ? item : { item, mismatch }
  }

  return translateWithParents(root)
}

function translateAlone<Item>(
  format: SdkTranslator<Item>,
  flag: Flag,
  scope: Scope,
  source: TranslationSource,
): ClosestTranslation<Item> | string {
  const exact = format.translate(flag, scope, source)
  if (typeof exact !== 'string') return { item: exact }
  const current = resolveSettings(flag, scope.environment, source.nowMs)
  const reason = format.translate(current, scope, source)
  if (typeof reason !== 'string') return { item: reason }
  const { translateForKnownUsers } = format
  const forKnownUsers = translateForKnownUsers?.(current, scope, source) ?? reason
  if (typeof forKnownUsers !== 'string') return { item: forKnownUsers, mismatch: { reason } }
  const fallback = findFallback(current)
  if (fallback === undefined) return reason
  const translate = (targeting: Targeting) =>
    (translateForKnownUsers ?? format.translate)(retarget(current, targeting), scope, source)
  const { targeting, problems } = approximateFlag(current, fallback, source, (candidate) => {
    const result = translate(candidate)
    return typeof result === 'string' ? result : undefined
  })
  const item = translate(targeting)
  if (typeof item === 'string') return item
  return { item, mismatch: { reason: problems.slice(0, reasonsMax).join('; ') || reason, fallback } }
}

/** Returns the flag as it is in one environment until its next scheduled step. */
function resolveSettings(flag: Flag, environment: string, nowMs: number): Flag {
  function resolveServe(serve: Serve): Serve {
    if (!('rollout' in serve) || serve.rollout.curve === 'linear') return serve
    const { schedule: _s, curve: _c, ...rollout } = serve.rollout
    const weights = resolveWeights(serve, nowMs)
    const [only, ...others] = weights.filter(({ weight }) => weight > 0)
    // A finished rollout needs no hash, so any vendor's SDKs can serve it.
    if (only && others.length === 0 && bucketsEveryContext(rollout)) return { variation: only.variation }
    return { rollout: { ...rollout, weights } }
  }
  const settings = getEffectiveSettings(flag, environment)
  const { rules, fallthrough } = settings.targeting
  const { environments: _e, switchSchedule: _s, ...shared } = flag
  return {
    ...shared,
    ...pickTargeting(settings.targeting),
    enabled: isOnAt(settings, nowMs),
    rules: rules?.map((rule) => ({ ...rule, serve: resolveServe(rule.serve) })),
    fallthrough: fallthrough && resolveServe(fallthrough),
  }
}

/** True if every context gets a bucket, even one that lacks the rollout's attribute. */
function bucketsEveryContext({ algorithm, bucketBy, coverage }: Rollout): boolean {
  if (coverage !== undefined) return false
  if (algorithm === 'unleash') return bucketBy === undefined || bucketBy === 'default' || bucketBy === 'random'
  if (algorithm === 'flagd') return bucketBy !== undefined
  return algorithm === 'launchdarkly' || algorithm === 'unleashVariants'
}

function retarget<T extends FlagDefinition>(flag: T, { prerequisites, overrides, rules, fallthrough }: Targeting): T {
  return { ...flag, prerequisites, overrides, rules, fallthrough }
}
