import type { ReplicaEvent } from '../../replica/ports.ts'
import { type Arrival, Arrivals } from './arrivals.ts'
import type { DurableWrites } from './durable-writes.ts'
import type { WritePolicies } from './policies.ts'
import { Replanner } from './replanner.ts'
import type { ServingPeers } from './serving-peers.ts'
import { writeKinds } from './write-kinds.ts'
import type { WriteOptions, WriteRequest } from './write-options.ts'
import { WriteSlot } from './write-slot.ts'
import type { WriteTurns } from './write-turns.ts'

/**
 * Reads, decides and stores. It starts over if a switch-off overtakes it, so it must have no other effect before it
 * stores. It must not wait for another `catalog.write`, which would be queued behind it.
 */
export type WriteWork<Result> = (options: WriteOptions) => Promise<Result>

export interface WriteQueueDeps {
  readonly turns: WriteTurns
  readonly servingPeers: ServingPeers
  readonly writes: Pick<DurableWrites, 'check'>
  readonly policies: Pick<WritePolicies, 'onRejected'>
}

/**
 * The one way to change anything at this node. Invariants:
 * 1. A write runs alone, from its first read until it is visible. It waits for peers after it has left the queue.
 * 2. Only a switch-off skips the queue, and a write that it overtakes cannot end its stop.
 * 3. The node keeps its turn until the peers serve the write, so the next writer at any node sees it.
 */
export class WriteQueue {
  readonly #deps: WriteQueueDeps
  readonly #arrivals = new Arrivals()
  readonly #replanner = new Replanner()
  #tail: Promise<void> = Promise.resolve()

  constructor(deps: WriteQueueDeps) {
    this.#deps = deps
  }

  /** Marks the start of a write that has work to do before it joins the queue, such as receiving a large body. */
  arrive(): Arrival {
    return this.#arrivals.add()
  }

  /** Resolves with the result of `work` once the peers have its changes, as far as `request.ack` asks for that. */
  async write<Result>(request: WriteRequest, work: WriteWork<Result>): Promise<Result> {
    const { turns, servingPeers } = this.#deps
    const { kind, ack, arrival = this.arrive() } = request
    const { isQueued } = writeKinds[kind]
    const turn = isQueued && ack?.ack !== 'none' ? await turns.take() : undefined
    const replications: Promise<unknown>[] = []
    const slotDeps = { arrivals: this.#arrivals, arrival, turn, replications }
    const run = () =>
      this.#replanner.run((claim) => this.#attempt(request, work, new WriteSlot({ ...slotDeps, claim })))
    try {
      return await (isQueued ? this.#enqueue(run) : run())
    } catch (error) {
      // An earlier write can be the cause, as for 409 and 412. The caller's next request must see it at any node.
      if (turn) replications.push(servingPeers.awaitAllWrites())
      throw error
    } finally {
      await Promise.allSettled(replications)
      // A caller with its own timeout may not have waited for the peers, but the next turn must.
      if (ack?.timeoutMs === undefined) turn?.end()
      else void servingPeers.awaitAllWrites().then(turn?.end)
    }
  }

  onEvent(event: ReplicaEvent): void {
    this.#deps.turns.onEvent(event)
    if (event.type !== 'changed' || event.local) return
    this.#arrivals.onWrite(event.keys)
    this.#replanner.onPeerChange(event.keys)
  }

  #enqueue<Result>(run: () => Promise<Result>): Promise<Result> {
    const { promise: left, resolve: leave } = Promise.withResolvers<void>()
    const result = this.#tail.then(run).finally(leave)
    this.#tail = left
    return result
  }

  async #attempt<Result>(request: WriteRequest, work: WriteWork<Result>, slot: WriteSlot): Promise<Result> {
    const { writes, policies } = this.#deps
    const options = { ...request, approval: writeKinds[request.kind].exemption ?? request.approval, slot }
    if (request.kind === 'preview') slot.close()
    else writes.check()
    try {
      return await work(options)
    } catch (error) {
      await policies.onRejected(error)
      throw error
    } finally {
      slot.close()
    }
  }
}
