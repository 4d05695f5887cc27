import type { Now } from '../../base/clock.ts'
import { wallMsOf } from '../../base/register.ts'
import { resourceKey } from '../../base/register-keys.ts'
import { isOnAt } from '../../evaluation/compile/time/schedule.ts'
import { settingsIn } from '../../evaluation/model/effective-settings.ts'
import { stopText } from '../../evaluation/model/stop.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { type FlagStop, stopRegister } from '../../evaluation/ruleset/stops.ts'
import { type Actor, deletionKeptMs } from '../audit-log/log-entry.ts'
import type { DurableWrites } from '../writes/durable-writes.ts'
import type { KeyLocks } from '../writes/key-locks.ts'
import type { ApplyBatch } from '../writes/types.ts'

export interface StopSettlerDeps {
  readonly ruleset: Ruleset
  readonly applyBatch: ApplyBatch
  readonly writes: DurableWrites
  readonly locks: KeyLocks
  readonly now: () => Now
}

/**
 * Brings the registers of a flag into line with its stops after a merge. Evaluations on this node do not wait for it,
 * but the history and the nodes of earlier releases know only the switches.
 */
export class StopSettler {
  readonly #deps: StopSettlerDeps

  constructor(deps: StopSettlerDeps) {
    this.#deps = deps
  }

  isDue(namespace: string, key: string): boolean {
    return this.#deps.ruleset.overridden(namespace, key).length + this.#obsolete(namespace, key).length > 0
  }

  /** Stores the switches that stops override, and deletes stops without effect. Does nothing if another node has. */
  async settle(namespace: string, key: string, actor: Actor): Promise<void> {
    const { ruleset, applyBatch, writes, locks } = this.#deps
    const isOverridden = () => ruleset.overridden(namespace, key).length > 0
    const stop = ruleset.stops(namespace, key).findLast(({ action }) => action === 'off')
    if (stop && isOverridden()) {
      const reason = `A concurrent write would have turned the flag on. It stays off, because ${stopText(stop)}.`
      const revise = (held: object | undefined) => (isOverridden() ? held : undefined)
      await applyBatch([{ kind: 'flag', namespace, key, revise }], { actor, reason, change: 'updated' })
    }
    await locks.run([resourceKey('flag', namespace, key)], async () => {
      const tombstones = this.#obsolete(namespace, key).map((obsolete) => stopRegister(obsolete, null))
      if (tombstones.length > 0) await writes.write(tombstones, undefined)
    })
  }

  /** Returns the stops that a schedule or an earlier release has ended, and those of flags that no node remembers. */
  #obsolete(namespace: string, key: string): readonly FlagStop[] {
    const { ruleset, now } = this.#deps
    const stops = ruleset.stops(namespace, key)
    if (stops.length === 0 || ruleset.overridden(namespace, key).length > 0) return []
    const { wallMs } = now()
    const flag = ruleset.flag(namespace, key)
    if (flag) return stops.filter((stop) => stop.isOverruled && isOnAt(settingsIn(flag, stop.environment), wallMs))
    const { parts = {}, gone = {} } = ruleset.generation('flag', namespace, key)
    if (Object.keys({ ...parts, ...gone }).length > 0) return []
    return stops.filter(({ stamp }) => wallMs - wallMsOf(stamp) > deletionKeptMs)
  }
}
