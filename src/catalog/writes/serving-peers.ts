import type { Now } from '../../base/clock.ts'
import { peerWaitMs } from '../../base/limits.ts'
import type { Address, Collection, ReplicaEvent } from '../../replica/ports.ts'

/** Waits for live peers to serve a change. Each promise resolves with the peers that missed the deadline. */
export class ServingPeers {
  readonly #collection: Pick<Collection, 'checkPeers' | 'lacking'>
  readonly #now: () => Now
  /** By the stamp of a local write. */
  readonly #writes = new Map<string, PromiseWithResolvers<readonly Address[]>>()
  readonly #checks = new Map<string, (lacking: readonly Address[]) => void>()
  #checkCount = 0

  constructor(collection: Pick<Collection, 'checkPeers' | 'lacking'>, now: () => Now) {
    this.#collection = collection
    this.#now = now
  }

  /** Waits for a local write with the option `servedWithinMs`. */
  awaitWrite(stamp: string): Promise<readonly Address[]> {
    return this.#writes.getOrInsertComputed(stamp, () => Promise.withResolvers()).promise
  }

  /** Waits for all such writes that have begun. */
  async awaitAllWrites(): Promise<readonly Address[]> {
    const lacking = await Promise.all(this.#writes.values().map(({ promise }) => promise))
    return [...new Set(lacking.flat())]
  }

  /** Waits for the current values of registers, whichever node has written them. */
  awaitRegisters(registerKeys: readonly string[]): Promise<readonly Address[]> {
    const name = String(++this.#checkCount)
    return new Promise((resolve) => {
      this.#checks.set(name, resolve)
      this.#collection.checkPeers(this.#now(), name, registerKeys, peerWaitMs)
    })
  }

  /** Returns the peers that lack a write at the moment. Default: any of the awaited writes. */
  lacking(stamp?: string): readonly Address[] {
    const stamps = stamp === undefined ? [...this.#writes.keys()] : [stamp]
    return [...new Set(stamps.flatMap((name) => this.#collection.lacking(name)))]
  }

  /** Ends the wait for a write that the disk has not stored. */
  cancel(stamp: string): void {
    this.#end(stamp, [])
  }

  onEvent(event: ReplicaEvent): void {
    if (event.type === 'served') this.#end(event.name, event.lacking)
  }

  #end(name: string, lacking: readonly Address[]): void {
    this.#writes.get(name)?.resolve(lacking)
    this.#checks.get(name)?.(lacking)
    this.#writes.delete(name)
    this.#checks.delete(name)
  }
}
