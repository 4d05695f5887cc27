import { FlagsError } from '../../base/errors.ts'
import type { RegisterChange } from '../../base/register.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { Collection } from '../../replica/ports.ts'
import type { DurableWrites } from './durable-writes.ts'

/**
 * Share of the space that new flags and segments can fill. The rest is reserved for changes of existing ones, so that a
 * full ruleset stays editable.
 */
const shareForNew = 0.9
/** All flag and segment registers except switches. Parsing every key of a large import would block much longer. */
const countedKey = /^(?:segment\||flag\|[^|]+\|[^|]+\|(?!switch\|))/

export interface QuotaOptions {
  readonly ruleset: Pick<Ruleset, 'bytes'>
  readonly collection: Pick<Collection, 'get'>
  /** Maximum bytes of all stored flags and segments. */
  readonly bytesMax: number
  readonly memory?: RulesetMemory | undefined
}

/** The memory of a node, in stored bytes of the ruleset. */
export interface RulesetMemory {
  /** What fits with any clients. */
  readonly fittingBytes: number
  /** Measures how much more fits now. */
  roomBytes(): number
}

/** Free memory is only measured above this share of `fittingBytes`, which saves most writes a system call. */
const shareMeasured = 0.7

/**
 * Returns the lower of the configured limit and what fits in memory. User lists take a third as much memory as flags,
 * and third-party SDKs double it, so beyond the size that always fits, free memory decides.
 */
export function computeRulesetLimit({ ruleset, bytesMax, memory }: QuotaOptions, addedBytes = 0): number {
  if (!memory || memory.fittingBytes >= bytesMax) return bytesMax
  const bytes = ruleset.bytes()
  if (bytes + addedBytes < shareMeasured * memory.fittingBytes) return memory.fittingBytes
  return Math.min(bytesMax, Math.max(memory.fittingBytes, Math.floor((bytes + memory.roomBytes()) / shareForNew)))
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
    async write(changes, options) {
      const error = quotaError(deps, changes)
      if (error) throw error
      return writes.write(changes, options)
    },
  }
}

/**
 * Limits the ruleset's size, because every node keeps it in memory. Remote changes are exempt, or nodes would diverge.
 * Toggling a flag or shrinking the ruleset is always allowed.
 */
function quotaError(options: QuotaOptions, changes: readonly RegisterChange[]): FlagsError | undefined {
  const { ruleset, collection } = options
  const bytes = changes.reduce((sum, { value }) => sum + (value?.length ?? 0), 0)
  const bytesMax = computeRulesetLimit(options, bytes)
  if (ruleset.bytes() + bytes <= shareForNew * bytesMax) return undefined
  let more = 0
  let hasNew = false
  for (const { key, value } of changes) {
    if (!countedKey.test(key)) continue
    const stored = collection.get(key)?.value ?? null
    more += (value?.length ?? 0) - (stored?.length ?? 0)
    if (value && !stored) hasNew = true
  }
  const room = hasNew ? shareForNew * bytesMax : bytesMax
  if (more <= 0 || ruleset.bytes() + more <= room) return undefined
  const [has, may] = [ruleset.bytes(), bytesMax].map((bytes) => `${(bytes / 1e6).toFixed(1)} MB`)
  const isLimitedByMemory = bytesMax < options.bytesMax
  const remedy = isLimitedByMemory ? 'give the nodes more memory' : 'start the nodes with a larger --ruleset-mb-max'
  const limit = isLimitedByMemory ? `The memory of this node holds ${may}` : `The limit is ${may}`
  const message = `The ruleset has ${has}. ${limit}, of which a tenth is reserved for changes of existing flags. Nothing was stored. Delete unused flags, or ${remedy}.`
  return new FlagsError('RULESET_TOO_LARGE', message, { apiAdvice: 'GET /reports/stale lists unused flags.' })
}
