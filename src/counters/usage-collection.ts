import { usageRegistersMax } from '../base/limits.ts'
import type { RegisterHead } from '../crdt/register.ts'
import type { CollectionDeclaration } from '../replica/collection-deps.ts'
import { countersProfile } from '../replica/gossip/gossip-profile.ts'
import type { CollectionEffects } from '../replica/ports.ts'
import type { Retention } from '../replica/retention.ts'
import { type GetRegister, parseCounterKey } from './counter-register.ts'
import { countsKeptMs, isCovered, parseSliceKey } from './evaluations/slice.ts'

export const usageName = 'usage'
/** The counter kind under which nodes record webhook deliveries. */
export const deliveryKind = 'hook'
/** The counter kind for experiment samples. They are kept until their comparison ends, which empties them. */
export const sampleKind = 'sample'

/**
 * Counter registers are never deleted. They expire: slices after their time if a longer one contains them, and others a
 * fixed time after the last write. Kinds with another time are in `keptMsByKind`.
 */
const usageRetention: Retention = {
  hasDeletions: false,
  getRetentionMs,
  isCounted: (key) => parseCounterKey(key).kind !== sampleKind,
  newestMax: usageRegistersMax,
  newestBytesMax: Number.POSITIVE_INFINITY,
  isGenuine: () => true,
}

const dayMs = 86_400_000
/**
 * Cells are published again every day, so they outlive the slices that refer to them. Webhooks report a stale flag once
 * a month.
 */
const keptMsByKind: Readonly<Record<string, number>> = {
  cells: countsKeptMs + 2 * dayMs,
  [deliveryKind]: 35 * dayMs,
}

/**
 * Declares the collection of counters. It has its own database, which opens after the node has started to answer.
 * - To write a counter, implement a `CounterSource` and pass it to `counting.add`.
 * - To read one, select its kind with `parseCounterKey` from `collection.records()`, and add up the runs.
 * - `keptMsByKind` sets a retention other than 90 days.
 *
 * Readers skip slices that a longer one covers, so lost or late slices do not change the totals.
 */
export function usageCollection(effects: CollectionEffects): CollectionDeclaration {
  return { name: usageName, effects, retention: usageRetention, profile: countersProfile }
}

function getRetentionMs({ key }: RegisterHead, get: GetRegister): number {
  const slice = parseSliceKey(key)
  if (slice !== undefined) return isCovered(slice, get) ? slice.level.keptMs : countsKeptMs
  const { kind } = parseCounterKey(key)
  if (kind === sampleKind && get(key)?.value?.length !== 0) return Number.POSITIVE_INFINITY
  return keptMsByKind[kind] ?? countsKeptMs
}
