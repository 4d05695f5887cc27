import { FlagsError } from '../../base/errors.ts'
import type { RegisterChange } from '../../base/register.ts'
import { parseRegisterKey } from '../../base/register-keys.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { Collection } from '../../replica/ports.ts'
import type { DurableWrites } from './durable-writes.ts'

/**
 * Share of the space that new flags and segments can fill. The rest is reserved for changes of existing ones, so that a
 * full ruleset stays editable.
 */
const shareForNew = 0.9

export interface QuotaOptions {
  readonly ruleset: Pick<Ruleset, 'bytes'>
  readonly collection: Pick<Collection, 'get'>
  /** Maximum bytes of all stored flags and segments. */
  readonly bytesMax: number
  /** True if the memory of this node determines `bytesMax`, not the setting. */
  readonly isLimitedByMemory?: boolean | undefined
}

export interface LimitedWrites extends DurableWrites {
  /** Returns the error that `write` would throw for lack of space. */
  quotaError(changes: readonly RegisterChange[]): FlagsError | undefined
}

/** Wraps writes of flags and segments. Throws RULESET_TOO_LARGE, without storing anything, if there is no space. */
export function withQuota(writes: DurableWrites, deps: QuotaOptions): LimitedWrites {
  return {
    ...writes,
    quotaError: (changes) => quotaError(deps, changes),
    async write(changes, ack) {
      const error = quotaError(deps, changes)
      if (error) throw error
      return writes.write(changes, ack)
    },
  }
}

/**
 * Limits the size of the ruleset, because every node holds it in memory. Checks only new local writes: changes of peers
 * are always merged, because nodes would otherwise diverge. Always accepts switches and writes that reduce the size.
 */
function quotaError(
  { ruleset, collection, bytesMax, isLimitedByMemory }: QuotaOptions,
  changes: readonly RegisterChange[],
): FlagsError | undefined {
  const bytes = changes.reduce((sum, { value }) => sum + (value?.length ?? 0), 0)
  if (ruleset.bytes() + bytes <= shareForNew * bytesMax) return undefined
  let [more, hasNew] = [0, false]
  for (const { key, value } of changes) {
    const name = parseRegisterKey(key)
    if (!name || (name.kind === 'flag' && name.part === 'switch')) continue
    const held = collection.get(key)?.value ?? null
    more += (value?.length ?? 0) - (held?.length ?? 0)
    if (value && !held) hasNew = true
  }
  const room = hasNew ? shareForNew * bytesMax : bytesMax
  if (more <= 0 || ruleset.bytes() + more <= room) return undefined
  const [has, may] = [ruleset.bytes(), bytesMax].map((bytes) => `${(bytes / 1e6).toFixed(1)} MB`)
  const remedy = isLimitedByMemory ? 'give the nodes more memory' : 'start the nodes with a larger --ruleset-mb-max'
  const limit = isLimitedByMemory ? `The memory of this node holds ${may}` : `The limit is ${may}`
  const message = `The ruleset has ${has}. ${limit}, of which a tenth is reserved for changes of existing flags. Nothing was stored. Delete unused flags (GET /reports/stale), or ${remedy}.`
  return new FlagsError('RULESET_TOO_LARGE', message)
}
