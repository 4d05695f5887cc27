import type { Now } from '../../base/clock.ts'
import { recentDeletionMs, stampToWallMs } from '../../base/register.ts'
import { resourceKey } from '../../base/register-keys.ts'
import { isOnAt } from '../../evaluation/compile/time/schedule.ts'
import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import { createForwardingFlag, findRenameTarget, resolveCurrentKey } from '../../evaluation/model/former-key.ts'
import type { Flag, FlagDefinition } from '../../evaluation/model/model.ts'
import { describeStop } from '../../evaluation/model/stop.ts'
import { canonicalJson } from '../../evaluation/model/values/canonical-json.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { createStopRegister, type FlagStop } from '../../evaluation/ruleset/stops.ts'
import type { Actor } from '../audit-log/log-entry.ts'
import { unrestricted } from '../audit-log/permissions.ts'
import { type Revision, withoutProvenance } from '../model/resource-change.ts'
import type { DurableWrites } from '../writes/durable-writes.ts'
import type { ApplyBatch } from '../writes/types.ts'
import type { WriteOptions } from '../writes/write-options.ts'
import type { WriteQueue } from '../writes/write-queue.ts'

export interface StopSettlerDeps {
  readonly ruleset: Ruleset
  readonly applyBatch: ApplyBatch
  readonly writes: DurableWrites
  readonly write: WriteQueue['write']
  readonly now: () => Now
}

/**
 * Updates a flag's registers to match its stops after a merge. This node's evaluations do not need that, but older
 * releases only look at the switches. Also keeps former keys up to date.
 */
export class StopSettler {
  readonly #deps: StopSettlerDeps
  /** The new key and the generation of each former key, by the result of `resourceKey`. */
  readonly #seenMarks = new Map<string, { readonly to: string; readonly birth: string }>()

  constructor(deps: StopSettlerDeps) {
    this.#deps = deps
  }

  /** Call it after each change of a flag. */
  isDue(namespace: string, key: string): boolean {
    if (this.#renamed(namespace, key)) return this.#isOutdatedName(namespace, key)
    return this.#deps.ruleset.overridden(namespace, key).length + this.#obsolete(namespace, key).length > 0
  }

  /** Stores the switches that stops override, and deletes stops without effect. Does nothing if another node has. */
  settle(namespace: string, key: string, actor: Actor): Promise<void> {
    // Every node would make the same repair, so it needs no turn.
    const request = { kind: 'repair', actor, permissions: unrestricted, ack: { ack: 'none' } } as const
    return this.#deps.write(request, (options) => this.#settle(namespace, key, options))
  }

  async #settle(namespace: string, key: string, options: WriteOptions): Promise<void> {
    const { ruleset, applyBatch, writes } = this.#deps
    if (this.#renamed(namespace, key)) return this.#settleFormerKey(namespace, key, options)
    const isOverridden = () => ruleset.overridden(namespace, key).length > 0
    const stop = ruleset.stops(namespace, key).findLast(({ action }) => action === 'off')
    if (stop && isOverridden()) {
      const reason = `A concurrent write would have turned the flag on. It stays off, because ${withoutAuthor(stop)}.`
      const revise = (stored: object | undefined) => (isOverridden() ? stored : undefined)
      const getIntent = () => ({ repairs: true })
      await applyBatch([{ kind: 'flag', namespace, key, revise }], { ...options, reason, change: 'updated', getIntent })
    }
    const tombstones = this.#obsolete(namespace, key).map((obsolete) => createStopRegister(obsolete, null))
    if (tombstones.length > 0) await writes.write(tombstones, options)
  }

  /**
   * Resolves a former key to its flag, or returns undefined. A full definition can erase the alias mark if it races the
   * rename or comes from an older release, so nodes that have seen the mark restore it.
   */
  #renamed(namespace: string, key: string): Flag | undefined {
    const { ruleset } = this.#deps
    const find = (name: string) => ruleset.flag(namespace, name)
    const id = resourceKey('flag', namespace, key)
    const to = findRenameTarget(find(key))
    const known = this.#seenMarks.get(id)
    if (to === undefined && known === undefined) return undefined
    const { birth } = ruleset.generation('flag', namespace, key)
    const next = to ?? (known?.birth === birth ? known.to : key)
    const current = resolveCurrentKey(next, find)
    const flag = current === key || findRenameTarget(find(current)) !== undefined ? undefined : find(current)
    if (flag) this.#seenMarks.set(id, { to: next, birth })
    else this.#seenMarks.delete(id)
    return flag
  }

  #forwarding(namespace: string, key: string): FlagDefinition | undefined {
    const { ruleset } = this.#deps
    const former = ruleset.flag(namespace, key)
    const flag = this.#renamed(namespace, key)
    return former && flag && createForwardingFlag(former, flag, ruleset.startingOff(namespace))
  }

  #isOutdatedName(namespace: string, key: string): boolean {
    const { ruleset } = this.#deps
    const stored = ruleset.flag(namespace, key)
    const wanted = this.#forwarding(namespace, key)
    if (!stored || !wanted) return false
    return (
      ruleset.stops(namespace, key).length > 0 || canonicalJson(withoutProvenance(stored)) !== canonicalJson(wanted)
    )
  }

  /** Moves the stops of a former key to its flag, and lets it serve that flag again. */
  async #settleFormerKey(namespace: string, key: string, options: WriteOptions): Promise<void> {
    const { ruleset, applyBatch } = this.#deps
    const current = this.#renamed(namespace, key)?.key
    if (current === undefined) return
    const stop = ruleset.stops(namespace, key).at(-1)
    const isDue = () => this.#renamed(namespace, key)?.key === current && this.#isOutdatedName(namespace, key)
    const revisions: Revision[] = [
      { kind: 'flag', namespace, key: current, revise: (stored) => (isDue() ? stored : undefined) },
      { kind: 'flag', namespace, key, revise: () => (isDue() ? this.#forwarding(namespace, key) : undefined) },
    ]
    await applyBatch(revisions, {
      ...options,
      change: 'updated',
      reason: `${key} is a former key of ${current}${stop ? `, and ${withoutAuthor(stop)}` : ''}.`,
      getIntent: () => ({ takesStopsOf: [key], decide: (other) => (other.key === key ? 'keep' : undefined) }),
    })
  }

  /** Returns the stops that a schedule or an earlier release has ended, and those of flags that were deleted long ago. */
  #obsolete(namespace: string, key: string): readonly FlagStop[] {
    const { ruleset, now } = this.#deps
    const stops = ruleset.stops(namespace, key)
    if (stops.length === 0 || ruleset.overridden(namespace, key).length > 0) return []
    const { wallMs } = now()
    const flag = ruleset.flag(namespace, key)
    if (flag)
      return stops.filter((stop) => stop.isOverruled && isOnAt(getEffectiveSettings(flag, stop.environment), wallMs))
    const { parts = {}, gone = {} } = ruleset.generation('flag', namespace, key)
    const isOld = (stamp: string) => wallMs - stampToWallMs(stamp) > recentDeletionMs
    return Object.values({ ...parts, ...gone }).every(isOld) ? stops.filter(({ stamp }) => isOld(stamp)) : []
  }
}

/** Leaves out the author, because keys that may not see authors can still read reasons. */
function withoutAuthor(stop: FlagStop): string {
  return describeStop({ ...stop, by: undefined, reason: undefined })
}
