import type { FlagTotals } from './all-usage.ts'
import { type AllUsage, flagName } from './all-usage.ts'

/** The properties of a flag that decide whether it is stale. */
export interface AgingFlag {
  readonly namespace: string
  readonly key: string
  readonly createdMs: number
  readonly lifecycle?: 'temporary' | 'permanent'
  /** The variation of all users in production, if the flag is fully released there. */
  readonly released?: string | undefined
  /** The expected removal date. */
  readonly expectedUntilMs?: number
}

/**
 * Why a flag is stale: no client evaluated it, all clients got the same variation, or its expected removal date has
 * passed.
 */
export type StaleReason = 'unused' | 'oneSided' | 'overdue'

/**
 * Returns the reasons why a flag is stale, or an empty list. `usage` covers the last `forMs`. Younger flags and shorter
 * periods are never stale.
 */
export function findStaleReasons(flag: AgingFlag, usage: AllUsage, forMs: number, nowMs: number): StaleReason[] {
  if (flag.lifecycle === 'permanent') return []
  const reasons: StaleReason[] = []
  const knownSinceMs = Math.max(flag.createdMs, usage.countedSinceMs)
  if (knownSinceMs <= nowMs - forMs) {
    const totals = usage.flags.get(flagName(flag.namespace, flag.key))
    const { evaluations = 0, isMarked = false } = totals ?? {}
    if (evaluations === 0 && !isMarked && !usage.lacksFlags) reasons.push('unused')
    if (findSoleVariation(flag, totals) !== undefined && !usage.isPartial) reasons.push('oneSided')
  }
  if (flag.expectedUntilMs !== undefined && flag.expectedUntilMs <= nowMs) reasons.push('overdue')
  return reasons
}

/** Returns the variation that all evaluations had. For a finished release, only production counts. */
export function findSoleVariation({ released }: AgingFlag, totals: FlagTotals | undefined): string | undefined {
  const isFinished = released !== undefined && totals?.productionVariations.has(released)
  const [variation, ...others] = (isFinished ? totals?.productionVariations : totals?.variations) ?? []
  return others.length === 0 ? variation : undefined
}
