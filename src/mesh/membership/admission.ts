import type { SwimUpdate } from 'swim'
import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import { candidatesMax } from '../../base/limits.ts'
import type { Random } from '../../base/random.ts'
import type { Address } from '../../replica/ports.ts'
import { AddressProof } from '../transport/address-proof.ts'
import { TokenBucket } from '../transport/token-bucket.ts'

/** Interval between probes of the same address. */
const askEveryMs = 400
/** Time that a proof is valid. Joining takes several messages. */
const provenForMs = 10_000
/** Probes per second with 60 bytes each, and the size of a burst. */
const asksPerSecond = 2_000

/** A node that must verify its address before it joins. */
export interface Candidate {
  /** The last known state of the node, or null. */
  readonly update: SwimUpdate | null
  /** True if it needs the list of all members. */
  readonly wantsSync: boolean
}

interface Asked extends Candidate {
  readonly askedMs: number
}

/**
 * Admits a member only after a cookie has returned from its claimed address, because envelopes without encryption can
 * contain any address. Until then, the address receives one small probe and nothing else. Forged senders therefore
 * create no members, and cause no traffic larger than their own. All times are those of `local-health.ts`.
 */
export class Admission {
  readonly #proof: AddressProof
  readonly #ask: (address: Address, cookie: number) => void
  readonly #budget = new TokenBucket(asksPerSecond, asksPerSecond)
  readonly #candidates = new BoundedCache<Address, Asked>(candidatesMax)
  readonly #provenMs = new BoundedCache<Address, number>(candidatesMax)

  /** `ask` sends a probe with this number and without other content. */
  constructor(random: Random, ask: (address: Address, cookie: number) => void) {
    this.#proof = new AddressProof(random)
    this.#ask = ask
  }

  /** True for an address with a valid proof. */
  isProven(address: Address, nowMs: number): boolean {
    const atMs = this.#provenMs.get(address)
    return atMs !== undefined && nowMs - atMs <= provenForMs
  }

  /** Stores the newest state of the candidate and probes it, unless this just happened. */
  consider(address: Address, { update, wantsSync }: Candidate, nowMs: number): void {
    const existing = this.#candidates.get(address)
    const newest =
      update !== null && update.incarnation >= (existing?.update?.incarnation ?? -1) ? update : existing?.update
    const isDue = existing === undefined || nowMs - existing.askedMs >= askEveryMs
    const asks = isDue && this.#budget.take(nowMs)
    const askedMs = asks ? nowMs : (existing?.askedMs ?? Number.NEGATIVE_INFINITY)
    this.#candidates.set(address, {
      update: newest ?? null,
      wantsSync: wantsSync || (existing?.wantsSync ?? false),
      askedMs,
    })
    if (asks) this.#ask(address, this.#proof.createCookie(address, nowMs))
  }

  /**
   * Processes the response to a probe. Returns the candidate if it is a valid proof, without content if it was
   * forgotten, otherwise null.
   */
  onAnswer(address: Address, seq: number, nowMs: number): Candidate | null {
    if (!this.#proof.isProof(address, seq, nowMs)) return null
    const candidate = this.#candidates.get(address) ?? { update: null, wantsSync: false }
    this.#candidates.delete(address)
    this.#provenMs.set(address, nowMs)
    return candidate
  }
}
