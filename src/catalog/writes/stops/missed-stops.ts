import type { Now } from '../../../base/clock.ts'
import { peerWaitMs } from '../../../base/limits.ts'
import { stampToWallMs } from '../../../base/register.ts'
import { isStopKey } from '../../../base/register-keys.ts'
import type { Collection } from '../../../replica/ports.ts'

/** Idle time shows that no request is left to read. One tick is not enough, because the pause itself counts as idle. */
const idleTicksMin = 3
/** A saturated node is never idle, but has to let people turn flags back on eventually. */
const backlogMsMax = 30_000

/**
 * Tracks the stops that peers made while this process was paused. When it wakes up, it may read them before requests
 * that were sent earlier, which must not be able to end them.
 */
export class MissedStops {
  readonly #collection: Pick<Collection, 'get'>
  readonly #now: () => Now
  #ranMs: number | undefined
  #idleMs = 0
  #wokeMs = 0
  #waking: { readonly wallMs: number; readonly stops: Set<string>; ticksLeft: number } | undefined

  constructor(collection: Pick<Collection, 'get'>, now: () => Now) {
    this.#collection = collection
    this.#now = now
  }

  /** Call it about twice a second, with the event loop's total idle time. */
  tick(idleMs: number): void {
    this.#ranMs ??= this.#now().monotonicMs
    this.#detectPause()
    if (this.#waking && idleMs > this.#idleMs) this.#waking.ticksLeft--
    if (this.#waking?.ticksLeft === 0 || this.#ranMs - this.#wokeMs > backlogMsMax) this.#waking = undefined
    this.#idleMs = idleMs
  }

  onPeerChange(registerKeys: readonly string[]): void {
    this.#detectPause()
    if (!this.#waking) return
    const { wallMs, stops } = this.#waking
    for (const key of registerKeys.filter(isStopKey))
      if (stampToWallMs(this.#collection.get(key)?.stamp ?? '') < wallMs) stops.add(key)
  }

  /** Returns the registers of the stops that may be later than a request that is read now. */
  list(): ReadonlySet<string> | undefined {
    return this.#waking?.stops
  }

  #detectPause(): void {
    if (this.#ranMs === undefined) return
    const { monotonicMs, wallMs } = this.#now()
    // During a shorter pause, no switch-off can complete without this node.
    if (monotonicMs - this.#ranMs >= peerWaitMs) {
      this.#wokeMs = monotonicMs
      this.#waking = { wallMs, stops: new Set(this.#waking?.stops), ticksLeft: idleTicksMin }
    }
    this.#ranMs = monotonicMs
  }
}
