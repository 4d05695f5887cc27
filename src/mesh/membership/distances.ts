import type { Address, MemberView, Regions } from '../../replica/ports.ts'
import { nearMsMax, RegionFinder } from '../distance/region-finder.ts'
import { RoundTrips } from '../distance/round-trips.ts'
import type { LocalHealth } from './local-health.ts'
import type { MessageSender } from './message-sender.ts'
import { encodeSwimMessage, type RegionReport, swimTypes } from './swim-messages.ts'
import type { TrafficBudget } from './traffic-budget.ts'

/** Additional probes and questions per tick. */
const inquiriesMax = 2
/** The number of the first additional probe: above those of swim, and below the proofs of addresses. */
const firstSeq = 2 ** 48

export interface DistancesDeps {
  readonly self: () => Address
  readonly health: Pick<LocalHealth, 'isBehind'>
  readonly budget: TrafficBudget
  readonly sender: MessageSender
}

/** Measures the distances to the members, and exchanges the names of regions with distant ones. */
export class Distances {
  readonly roundTrips = new RoundTrips()
  readonly #deps: DistancesDeps
  readonly #finder: RegionFinder
  readonly #listeners: ((regions: Regions) => void)[] = []
  #published: Regions | undefined
  #seq = firstSeq

  constructor(deps: DistancesDeps) {
    this.#deps = deps
    this.#finder = new RegionFinder(deps.self)
  }

  /** True while `tick` has something to ask. A node that is behind would measure its own delays. */
  get isUnsure(): boolean {
    return !this.#deps.health.isBehind && this.#finder.isUnsure
  }

  /** Returns the distance of this node or of a live member. */
  of(member: Address): Pick<MemberView, 'region' | 'roundTripMs'> {
    const { own, distant } = this.#finder.regions
    return { region: distant.get(member)?.region ?? own, roundTripMs: this.roundTrips.of(member) }
  }

  onRegions(listener: (regions: Regions) => void): void {
    this.#listeners.push(listener)
  }

  onRoundTrip(member: Address, tookMs: number): void {
    this.roundTrips.add(member, tookMs)
    if (tookMs > nearMsMax && this.#deps.health.isBehind) return
    this.#finder.onRoundTrip(member, this.roundTrips.of(member) ?? tookMs, performance.now())
  }

  onReport(member: Address, { region, isQuestion }: RegionReport): void {
    this.#finder.onRegion(member, region)
    if (isQuestion && this.#deps.budget.take('replies')) this.#report(member, false)
  }

  forget(member: Address): void {
    this.roundTrips.forget(member)
    this.#finder.forget(member)
  }

  /** Asks peers whose region is uncertain, and notifies the listeners of changes. */
  tick(): void {
    const { budget, sender } = this.#deps
    for (let i = 0; i < inquiriesMax && this.isUnsure && budget.take('inquiries'); i++) {
      const inquiry = this.#finder.inquire(performance.now())
      if (inquiry?.wants === 'region') this.#report(inquiry.peer, true)
      else if (inquiry) sender.ping(inquiry.peer, this.#seq++)
    }
    const { regions } = this.#finder
    // A mesh in one region has nothing to report.
    if (regions === this.#published || regions.distant.size + (this.#published?.distant.size ?? 0) === 0) return
    this.#published = regions
    for (const listener of this.#listeners) listener(regions)
  }

  #report(to: Address, isQuestion: boolean): void {
    this.#deps.sender.messages(to, [
      encodeSwimMessage(swimTypes.region, { region: this.#finder.regions.own, isQuestion }),
    ])
  }
}
