import type { Address } from '../../replica/ports.ts'
import type { Confirmation } from './swim-messages.ts'

/**
 * The shortest suspicion in a mesh of up to ten nodes. They notice a crash within 7 s, and a live suspect has twenty
 * chances to answer, of which it needs one.
 */
const shortestMs = 5_000
/** The suspicion without any confirmation, as a multiple of the shortest. */
const unconfirmedFactor = 3
/** Confirmations after which a suspicion is shortest. */
const confirmationsWanted = 2
/** Time between notifications of a suspect that this node does not watch. It can have missed the refutation. */
const recheckMs = 2_000

interface Suspicion {
  readonly incarnation: number
  /** The time of the last notification, or of the beginning. */
  notifiedMs: number
  /** When this node started its own timeout for the suspect, or null if it has only heard of the suspicion. */
  watchedSinceMs: number | null
  /** Hashes of the addresses of members whose probe failed after the suspicion had begun. */
  readonly confirmers: Set<number>
}

export interface SuspicionsDeps {
  /** Number of peers that are alive or suspect. */
  readonly liveCount: () => number
  /** The slowed clock of `local-health.ts`. */
  readonly nowMs: () => number
  /** False if probes are so rare that confirmations would come too late. */
  readonly awaitsConfirmations: boolean
}

/** Returns 1 for up to ten nodes, 2 for 100, and 3 for 1,000. News needs this much longer to reach all of them. */
export function sizeFactor(peers: number): number {
  return Math.max(1, Math.log10(peers + 1))
}

/**
 * Decides when suspects are dead. A suspicion lasts longer in a larger mesh, and ends earlier if other members confirm
 * it (Lifeguard: Dadgar, Phillips, Currey 2018). Only nodes that watch a suspect declare its death.
 */
export class Suspicions {
  readonly #deps: SuspicionsDeps
  readonly #bySuspect = new Map<Address, Suspicion>()
  /** Suspects with confirmations that this node has not passed on. */
  readonly #news = new Set<Address>()

  constructor(deps: SuspicionsDeps) {
    this.#deps = deps
  }

  get size(): number {
    return this.#bySuspect.size
  }

  get hasNews(): boolean {
    return this.#news.size > 0
  }

  /** The duration of a suspicion with all confirmations. */
  get shortestMs(): number {
    return shortestMs * sizeFactor(this.#deps.liveCount())
  }

  /** Records a suspicion. It replaces one against an earlier incarnation, which the member has refuted. */
  begin(suspect: Address, incarnation: number): void {
    this.end(suspect)
    const notifiedMs = this.#deps.nowMs()
    this.#bySuspect.set(suspect, { incarnation, notifiedMs, watchedSinceMs: null, confirmers: new Set() })
  }

  end(suspect: Address): void {
    this.#bySuspect.delete(suspect)
    this.#news.delete(suspect)
  }

  /** Starts to wait for a suspect. Returns false if this node already does. */
  watch(suspect: Address): boolean {
    const suspicion = this.#bySuspect.get(suspect)
    if (suspicion?.watchedSinceMs !== null) return false
    suspicion.watchedSinceMs = this.#deps.nowMs()
    return true
  }

  confirm({ host, incarnation, confirmers }: Confirmation): void {
    const suspicion = this.#bySuspect.get(host)
    if (suspicion?.incarnation !== incarnation) return
    for (const confirmer of confirmers) {
      if (suspicion.confirmers.size >= confirmationsWanted || suspicion.confirmers.has(confirmer)) continue
      suspicion.confirmers.add(confirmer)
      this.#news.add(host)
    }
  }

  /** Returns confirmations to pass on. */
  takeNews(count: number): readonly Confirmation[] {
    return [...this.#news.values().take(count)].map((host) => {
      const { incarnation, confirmers } = this.#bySuspect.get(host) as Suspicion
      this.#news.delete(host)
      return { host, incarnation, confirmers: [...confirmers] }
    })
  }

  /** Returns the watched suspects whose time is over. */
  expired(): readonly Address[] {
    const nowMs = this.#deps.nowMs()
    const isOver = ({ watchedSinceMs, confirmers }: Suspicion) =>
      watchedSinceMs !== null && nowMs - watchedSinceMs >= this.#durationMs(confirmers.size)
    return [...this.#bySuspect].filter(([, suspicion]) => isOver(suspicion)).map(([suspect]) => suspect)
  }

  /** Notifies suspects round-robin, watched ones first, so that they can refute. Stops when `notify` returns false. */
  notify(notify: (suspect: Address) => boolean): void {
    const nowMs = this.#deps.nowMs()
    const inTurn = [...this.#bySuspect].sort(([, a], [, b]) => a.notifiedMs - b.notifiedMs)
    const watched = inTurn.filter(([, one]) => one.watchedSinceMs !== null)
    const others = inTurn.filter(([, one]) => one.watchedSinceMs === null && nowMs - one.notifiedMs >= recheckMs)
    for (const [suspect, suspicion] of [...watched, ...others]) {
      if (!notify(suspect)) return
      suspicion.notifiedMs = nowMs
    }
  }

  /** Only peers that are not suspect themselves can confirm. */
  #durationMs(confirmations: number): number {
    const { liveCount, awaitsConfirmations } = this.#deps
    const expected = awaitsConfirmations ? Math.min(confirmationsWanted, liveCount() - this.size) : 0
    const missing = confirmations >= expected ? 0 : 1 - Math.log(confirmations + 1) / Math.log(expected + 1)
    return this.shortestMs * (1 + (unconfirmedFactor - 1) * missing)
  }
}
