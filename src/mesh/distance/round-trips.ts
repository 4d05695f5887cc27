import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import { candidatesMax } from '../../base/limits.ts'
import type { Address } from '../../replica/ports.ts'

/** Samples per peer. Their minimum is the distance, because a busy node can only make a sample longer. */
const samplesMax = 5

/** Measures the round trips to peers with the probes that membership sends anyway. */
export class RoundTrips {
  /** The start of unanswered probes by receiver and number. */
  readonly #sentMs = new BoundedCache<string, number>(candidatesMax)
  readonly #samples = new Map<Address, number[]>()

  onProbe(to: Address, seq: number, nowMs: number): void {
    // A retried proof reuses its number, so the answer may belong to the first attempt.
    const probe = `${to} ${seq}`
    if (!this.#sentMs.has(probe)) this.#sentMs.set(probe, nowMs)
  }

  /** Returns the round trip of an answered probe, or undefined if this node has not sent it. */
  onAnswer(from: Address, seq: number, nowMs: number): number | undefined {
    const probe = `${from} ${seq}`
    const sentMs = this.#sentMs.get(probe)
    this.#sentMs.delete(probe)
    return sentMs === undefined ? undefined : nowMs - sentMs
  }

  add(peer: Address, tookMs: number): void {
    const samples = this.#samples.getOrInsertComputed(peer, () => [])
    if (samples.push(tookMs) > samplesMax) samples.shift()
  }

  forget(peer: Address): void {
    this.#samples.delete(peer)
  }

  /** Returns the shortest of the last round trips, or undefined without any. */
  of(peer: Address): number | undefined {
    const samples = this.#samples.get(peer)
    return samples && Math.min(...samples)
  }

  /** Returns the last round trip, or undefined without any. */
  getLatest(peer: Address): number | undefined {
    return this.#samples.get(peer)?.at(-1)
  }
}
