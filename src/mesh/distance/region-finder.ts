import type { Address, Distance, Regions } from '../../replica/ports.ts'

/**
 * The longest round trip within a region. Data centers in one city are up to 2 ms apart and Wi-Fi adds up to 10 ms,
 * while cloud regions on different coasts or continents are over 50 ms apart.
 */
export const nearMsMax = 20
/** Consecutive longer round trips after which a peer counts as distant. A single one can come from a busy process. */
const longTripsMin = 3
/** Unanswered questions after which a peer probably belongs to an earlier release. */
const questionsMax = 3
/** Age at which a node asks for the region of a peer again. */
const refreshMs = 60_000

/** A peer whose last round trips were all long. */
interface Far {
  longTrips: number
  roundTripMs: number
  /** The region that the peer has named. */
  region: Address | undefined
  /** Remaining attempts to ask for it. */
  questions: number
  askedMs: number
}

/**
 * Groups the members into regions. A region is named after the lowest address in it. Each node derives the name of its
 * own region from its round trips, and asks distant peers for theirs, because two regions can be equally far away.
 *
 * A peer counts as near until it is known to be distant. So a wrong or missing measurement costs only datagrams.
 */
export class RegionFinder {
  readonly #self: () => Address
  readonly #near = new Set<Address>()
  readonly #far = new Map<Address, Far>()
  #regions: Regions | undefined

  constructor(self: () => Address) {
    this.#self = self
  }

  /** Returns the same object until a region changes. */
  get regions(): Regions {
    this.#regions ??= this.#group()
    return this.#regions
  }

  /** True while `inquire` has something to do. */
  get isUnsure(): boolean {
    return this.#far.values().some(({ questions }) => questions > 0)
  }

  /** Records a round trip. `shortestMs` is the shortest of the last ones. */
  onRoundTrip(peer: Address, shortestMs: number, nowMs: number): void {
    if (shortestMs <= nearMsMax) {
      if (this.#near.has(peer)) return
      this.#far.delete(peer)
      this.#near.add(peer)
      this.#regions = undefined
      return
    }
    if (this.#near.delete(peer)) this.#regions = undefined
    const unknown = { longTrips: 0, roundTripMs: shortestMs, region: undefined, questions: 0, askedMs: nowMs }
    const far = this.#far.getOrInsert(peer, unknown)
    if (++far.longTrips <= longTripsMin || nowMs - far.askedMs > refreshMs) far.questions = questionsMax
    if (far.longTrips !== longTripsMin && Math.abs(shortestMs - far.roundTripMs) < far.roundTripMs / 4) return
    far.roundTripMs = shortestMs
    this.#regions = undefined
  }

  /** Records the region that a peer has named. */
  onRegion(peer: Address, region: Address): void {
    const far = this.#far.get(peer)
    if (far === undefined || far.longTrips < longTripsMin) return
    if (far.region !== region) {
      const others = [...this.#far.values()]
      // A region's name depends on its members, so the other names may be outdated now.
      if (!others.some((other) => other.region === region)) for (const other of others) other.questions = questionsMax
      far.region = region
      this.#regions = undefined
    }
    far.questions = 0
  }

  forget(peer: Address): void {
    if (this.#near.delete(peer) || this.#far.delete(peer)) this.#regions = undefined
  }

  /** Returns the next peer to probe again or to ask for its region, or undefined if there is none. */
  inquire(nowMs: number): { readonly peer: Address; readonly wants: 'roundTrip' | 'region' } | undefined {
    const [peer, far] = this.#far.entries().find(([, { questions }]) => questions > 0) ?? []
    if (peer === undefined || far === undefined) return undefined
    far.questions--
    far.askedMs = nowMs
    // Peers take turns.
    this.#far.delete(peer)
    this.#far.set(peer, far)
    return { peer, wants: far.longTrips < longTripsMin ? 'roundTrip' : 'region' }
  }

  #group(): Regions {
    const own = this.#near.values().reduce((lowest, peer) => (peer < lowest ? peer : lowest), this.#self())
    const distant = new Map<Address, Distance>()
    for (const [peer, { region, roundTripMs }] of this.#far)
      if (region !== undefined && region !== own) distant.set(peer, { region, roundTripMs })
    return { own, distant }
  }
}
