import { randomInt } from 'node:crypto'
import type { Now } from '../../base/clock.ts'
import { emptyRoot } from '../../crdt/digest.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import { RegisterMap } from '../../crdt/register-map.ts'
import type { Mesh } from '../../mesh/mesh.ts'
import { neverForgot } from '../../replica/deletion-horizon.ts'
import { keysServedMax } from '../../replica/exchange/record-fetcher.ts'
import { SyncSession } from '../../replica/exchange/sync-session.ts'
import { wireWallMs } from '../../replica/gossip/outbox.ts'
import type { Address } from '../../replica/ports.ts'
import { decodeFrame, decodePacket, encodeFrame, readCollectionIndex } from '../../replica/wire/wire.ts'
import type { Frame } from '../../replica/wire/wire-fields.ts'

/** The indexes of the collections on the wire. */
const [rules, usage] = [0, 1]
/** A peer ignores requests for what it does not have, so silence is an answer too. */
const silenceMs = 5_000

export interface PeerReaderDeps {
  readonly mesh: Pick<Mesh, 'onBulk' | 'onPacket' | 'sendBulk'>
  readonly now: () => Now
}

/** Looks at a peer's data before the `PeerGate` admits it. The peer may run any release. */
export class PeerReader {
  readonly #deps: PeerReaderDeps
  readonly #roots = new Map<Address, string>()

  constructor(deps: PeerReaderDeps) {
    this.#deps = deps
  }

  /** Keeps `lastRoot` up to date from the peer's gossip. */
  watchRoot(address: Address): Disposable {
    const stopListening = this.#deps.mesh.onPacket((from, bytes) => {
      const packet = from === address && readCollectionIndex(bytes) === rules && decodePacket(bytes)
      if (typeof packet === 'object') this.#roots.set(address, packet.root)
    })
    return {
      [Symbol.dispose]: () => {
        stopListening()
        this.#roots.delete(address)
      },
    }
  }

  lastRoot(address: Address): string | undefined {
    return this.#roots.get(address)
  }

  readRegister(address: Address, key: string): Promise<RegisterRecord | undefined> {
    return this.#request(address, rules, { kind: 'pull', keys: [key] }, (frame) =>
      frame.kind === 'records' ? frame.records.find((record) => record.key === key) : undefined,
    )
  }

  /** The response waits at the `PeerGate` like any other frame, and is merged once the peer is admitted. */
  prefetch(address: Address, keys: readonly string[]): void {
    for (let at = 0; at < keys.length; at += keysServedMax)
      this.#deps.mesh.sendBulk(address, encodeFrame({ kind: 'pull', keys: keys.slice(at, at + keysServedMax) }, rules))
  }

  /** Receives all counters by syncing as an empty node. */
  async scanCounters(address: Address, visit: (record: RegisterRecord) => void): Promise<'done' | 'busy' | 'silent'> {
    const { mesh, now } = this.#deps
    const session = new SyncSession(new RegisterMap(), randomInt(2 ** 32), address)
    const state = { session: session.id, root: emptyRoot, forgotAtWallMs: neverForgot, goesOn: false, isJoining: false }
    const nextFrame = (round: number): Frame => ({
      kind: 'sync',
      round,
      wallMs: wireWallMs(now()),
      ...state,
      ...session.next(),
    })
    session.summarizeAll()
    const outcome = await this.#request(address, usage, nextFrame(0), (frame, keepWaiting) => {
      if (!('session' in frame) || frame.session !== session.id) return undefined
      if (frame.kind === 'busy') return 'busy'
      keepWaiting()
      for (const record of frame.records) visit(record)
      // The session would keep the records in memory.
      session.take({ ...frame, records: [] })
      if (!frame.done && !frame.goesOn) mesh.sendBulk(address, encodeFrame(nextFrame(frame.round + 1), usage))
      return frame.more ? undefined : 'done'
    })
    return outcome ?? 'silent'
  }

  /** Passes the peer's frames to `receive` until it returns a result, or the peer falls silent. */
  #request<const T>(
    address: Address,
    collection: number,
    request: Frame,
    receive: (frame: Frame, keepWaiting: () => void) => T | undefined,
  ): Promise<T | undefined> {
    const { mesh } = this.#deps
    const { promise, resolve } = Promise.withResolvers<T | undefined>()
    const timer = setTimeout(resolve, silenceMs, undefined).unref()
    const stopListening = mesh.onBulk((from, bytes) => {
      const frame = from === address && readCollectionIndex(bytes) === collection && decodeFrame(bytes)
      const result = typeof frame === 'object' ? receive(frame, () => timer.refresh()) : undefined
      if (result !== undefined) resolve(result)
    })
    mesh.sendBulk(address, encodeFrame(request, collection))
    return promise.finally(stopListening)
  }
}

export function isPullResponse(bytes: Uint8Array): boolean {
  const frame = readCollectionIndex(bytes) === rules && decodeFrame(bytes)
  return typeof frame === 'object' && frame.kind === 'records'
}
