import type Swim from 'swim'
import type { SwimMember } from 'swim'
import type { Address } from '../../replica/ports.ts'
import type { RoundTrips } from '../distance/round-trips.ts'
import type { LocalHealth } from './local-health.ts'
import { sizeFactor } from './suspicions.ts'

/** Time between two probes in a mesh of up to ten nodes. It grows with the suspicion, which lasts ten intervals. */
const intervalMs = 500
/** How long to wait for a direct answer on top of the round trip, allowing for a brief pause in a busy process. */
const directMs = 150
/** The same for an indirect answer through three other members. */
const indirectMs = 350
/** Round trips vary by less than this factor. */
const roundTripFactor = 1.25
/** A longer round trip comes from a pause, not from a distance. Two hops over satellites take 1.2 s. */
const roundTripMsMax = 1_500
/** Factor for the interval and both timeouts on slow networks. */
const slowFactor = 5

export interface ProberDeps {
  readonly swim: Swim
  readonly health: LocalHealth
  readonly roundTrips: RoundTrips
  /** True: fewer probes with longer timeouts. */
  readonly slowNetwork: boolean
  /** Called for a member that has answered neither directly nor through others. */
  readonly onSilent: (member: SwimMember) => void
}

/** Drives swim's probes, adapting intervals and timeouts to distance and local health. */
export class Prober {
  readonly #deps: ProberDeps
  readonly #factor: number
  /** Members that have not answered since their last probe. */
  readonly #awaited = new Set<Address>()
  #dueMs = 0

  constructor(deps: ProberDeps) {
    this.#deps = deps
    this.#factor = deps.slowNetwork ? slowFactor : 1
    // swim ignores a direct answer that arrives during the indirect probe.
    deps.swim.membership.suspectListener = (member) => this.#awaited.has(member.host) && deps.onSilent(member)
  }

  /** The time of the next probe, on the slowed clock. */
  get dueMs(): number {
    return this.#dueMs
  }

  /** Probes the next member if it is time. */
  probeIfDue(): void {
    const { swim, health } = this.#deps
    if (health.nowMs() < this.#dueMs) return
    this.#dueMs = health.nowMs() + intervalMs * Math.max(this.#factor, sizeFactor(swim.membership.size(false)))
    const member = swim.membership.next()
    if (member === undefined) return
    this.#awaited.add(member.host)
    this.setTimeouts(member.host)
    swim.failureDetector.pingMember(member)
  }

  /** Sets swim's timeouts for a direct or relayed probe of this member. */
  setTimeouts(member: Address): void {
    const { swim, health, roundTrips } = this.#deps
    const factor = Math.max(this.#factor, health.slowdown)
    const travelMs = roundTripFactor * Math.min(roundTrips.getLatest(member) ?? 0, roundTripMsMax)
    swim.failureDetector.pingTimeout = factor * directMs + travelMs
    // A detour takes up to two round trips. Probes overlap, so this timeout falls only slowly.
    const { pingReqTimeout } = swim.failureDetector
    swim.failureDetector.pingReqTimeout = Math.max(factor * indirectMs + 2 * travelMs, 0.9 * pingReqTimeout)
  }

  /** Records an answer. Call it before its round trip becomes a sample. */
  onAnswer(member: Address, tookMs: number): void {
    const { health, roundTrips } = this.#deps
    this.#awaited.delete(member)
    const usualMs = roundTrips.of(member)
    if (usualMs !== undefined && tookMs > this.#factor * directMs + roundTripFactor * usualMs) health.onTrouble()
  }

  forget(member: Address): void {
    this.#awaited.delete(member)
  }
}
