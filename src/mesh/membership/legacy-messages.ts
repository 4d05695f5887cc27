import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import type { Address } from '../../replica/ports.ts'
import { type Hello, withoutName } from '../discovery/hello.ts'
import { withoutNames } from './swim-messages.ts'

/** Peers whose form is remembered. Beyond it, the peer with the longest silence is forgotten. */
const peersMax = 10_000

/**
 * Sends each peer the message form that it uses itself. Version 0.1.0 drops hellos and updates that have a name, and
 * the next version drops those that do not.
 */
export class LegacyMessages {
  readonly #readsNames = new BoundedCache<Address, boolean>(peersMax)
  /** The incarnation in each peer's last hello with a name. */
  readonly #namedIncarnations = new BoundedCache<Address, number>(peersMax)
  #hasMetNameless = false

  /**
   * Learns the peer's form from a hello. Returns false for the nameless copy of one, which the caller must ignore. A
   * node that was rolled back to 0.1.0 has a greater incarnation. `listedIncarnation` alone cannot tell the two apart,
   * because it may belong to the previous process at that address.
   */
  acceptHello(peer: Address, { name, incarnation }: Hello, listedIncarnation = incarnation): boolean {
    if (name !== null) this.#namedIncarnations.set(peer, incarnation)
    const isRepeated = incarnation <= listedIncarnation || incarnation === this.#namedIncarnations.get(peer)
    if (name === null && this.#readsNames.get(peer) && isRepeated) return false
    this.learn(peer, name !== null)
    return true
  }

  /** `hasName` is true if the hello or update of `peer` contains a name. */
  learn(peer: Address, hasName: boolean): void {
    this.#hasMetNameless ||= !hasName
    this.#readsNames.set(peer, hasName)
  }

  /** Forgets the form, because the next node at this address can have another version. */
  forget(peer: Address): void {
    this.#readsNames.delete(peer)
  }

  /** Returns both forms until `peer` has sent one. The receiver ignores the second. */
  ofHello(peer: Address, hello: Uint8Array): readonly Uint8Array[] {
    const readsNames = this.#readsNames.get(peer)
    if (readsNames === undefined) return [hello, withoutName(hello)]
    return [readsNames ? hello : withoutName(hello)]
  }

  /** Returns both forms for a member with an unknown form, but only in a mesh with nodes of version 0.1.0. */
  ofSwim(peer: Address, datagram: Uint8Array): readonly Uint8Array[] {
    const readsNames = this.#readsNames.get(peer) ?? (this.#hasMetNameless ? undefined : true)
    if (readsNames === true) return [datagram]
    const nameless = withoutNames(datagram)
    // The receiver remembers the last form.
    return readsNames === false || nameless === datagram ? [nameless] : [nameless, datagram]
  }
}
