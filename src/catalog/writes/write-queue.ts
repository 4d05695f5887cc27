import { type ErrorCode, FlagsError } from '../../base/errors.ts'
import type { ReplicaEvent } from '../../replica/ports.ts'
import { type Arrival, Arrivals } from './arrivals.ts'
import type { DurableWrites } from './durable-writes.ts'
import type { WritePolicies } from './policies.ts'
import { Replanner } from './replanner.ts'
import type { ServingPeers } from './serving-peers.ts'
import { MissedStops } from './stops/missed-stops.ts'
import { awaitLargeWrite, expectsLargeWrite, NodeBehind, WriteFence, type WriteFenceDeps } from './write-fence.ts'
import { writeKinds } from './write-kinds.ts'
import type { WriteOptions, WriteRequest } from './write-options.ts'
import { ReadTooEarly, WriteSlot } from './write-slot.ts'

/** Rejections that depend on the stored data. */
const dataErrors: readonly ErrorCode[] = [
  'ALREADY_EXISTS',
  'FLAG_NOT_FOUND',
  'INVALID',
  'NOT_FOUND',
  'VERSION_MISMATCH',
]

/**
 * Reads, decides and stores. It starts over if another write overtakes it, so it must have no other effect before it
 * stores. It must not wait for another `catalog.write`, which would be queued behind it.
 */
export type WriteWork<Result> = (options: WriteOptions) => Promise<Result>

export interface WriteQueueDeps extends WriteFenceDeps {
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
  readonly missedStops: MissedStops
  readonly #deps: WriteQueueDeps
  readonly #arrivals = new Arrivals()
  readonly #replanner = new Replanner()
  readonly #fences = new Set<WriteFence>()
  readonly #enqueue = oneAtATime()
  /** Only the next write asks for the turn. Otherwise, each one behind a slow write would block the other nodes too. */
  readonly #enqueueForTurn = oneAtATime()

  constructor(deps: WriteQueueDeps) {
    this.#deps = deps
    this.missedStops = new MissedStops(deps.collection, deps.now)
  }

  /** Marks the start of a write that has work to do before it joins the queue, such as receiving a large body. */
  arrive(): Arrival {
    return this.#arrivals.add(this.missedStops.list())
  }

  /** Resolves with the result of `work` once the peers have its changes, as far as `request.ack` asks for that. */
  async write<Result>(request: WriteRequest, work: WriteWork<Result>): Promise<Result> {
    const { servingPeers } = this.#deps
    const { kind, ack, arrival = this.arrive() } = request
    const { isQueued, takesTurn = isQueued } = writeKinds[kind]
    const fence = takesTurn && ack?.ack !== 'none' ? new WriteFence(this.#deps) : undefined
    const replications: Promise<unknown>[] = []
    const slotDeps = { arrivals: this.#arrivals, arrival, fence, replications }
    let hasWaited = false
    const runNow = () =>
      this.#replanner.run((claim) => {
        const mayReadOldData = !hasWaited && ack?.ack !== 'none' && expectsLargeWrite(this.#deps)
        return this.#attempt(request, work, new WriteSlot({ ...slotDeps, claim, mayReadOldData }))
      })
    const run = isQueued ? () => this.#enqueue(runNow) : runNow
    const runInOrder = () => (fence ? this.#runInTurn(fence, run, isQueued) : run())
    try {
      return await runInOrder().catch(async (error) => {
        if (!(error instanceof ReadTooEarly)) throw error
        fence?.end()
        await awaitLargeWrite(this.#deps, () => expectsLargeWrite(this.#deps))
        hasWaited = true
        return runInOrder()
      })
    } catch (error) {
      // An earlier write can be the cause, as for 409 and 412. The caller's next request must see it at any node.
      if (fence) replications.push(servingPeers.awaitAllWrites())
      throw error
    } finally {
      await Promise.allSettled(replications)
      if (fence) ack?.onTurnEnded?.(fence.ranInOrder())
      // A caller with its own timeout may not have waited for the peers, but the next turn must.
      if (ack?.timeoutMs === undefined) fence?.end()
      else void servingPeers.awaitAllWrites().then(() => fence?.end())
    }
  }

  onEvent(event: ReplicaEvent): void {
    this.#deps.turns.onEvent(event)
    if (event.type !== 'changed' || event.local) return
    this.missedStops.onPeerChange(event.keys)
    this.#arrivals.onWrite(event.keys)
    this.#replanner.onPeerChange(event.keys)
    for (const fence of this.#fences) fence.onPeerChange(event.keys)
  }

  async #runInTurn<Result>(fence: WriteFence, run: () => Promise<Result>, isQueued: boolean): Promise<Result> {
    const takeTurnAndRun = async () => {
      await fence.takeTurn()
      this.#fences.add(fence)
      return run().finally(() => this.#fences.delete(fence))
    }
    for (;;) {
      try {
        return await (isQueued ? this.#enqueueForTurn(takeTurnAndRun) : takeTurnAndRun())
      } catch (error) {
        if (!(error instanceof NodeBehind)) throw error
        await fence.catchUp()
      }
    }
  }

  async #attempt<Result>(request: WriteRequest, work: WriteWork<Result>, slot: WriteSlot): Promise<Result> {
    const { writes, policies } = this.#deps
    const options = { ...request, approval: writeKinds[request.kind].exemption ?? request.approval, slot }
    if (request.kind === 'preview') slot.close()
    else writes.check()
    slot.fence?.beforeRead()
    try {
      return await work(options)
    } catch (error) {
      if (error instanceof FlagsError && dataErrors.includes(error.code)) slot.beforeGivingUp()
      await policies.onRejected(error)
      throw error
    } finally {
      slot.close()
    }
  }
}

function oneAtATime(): <Result>(run: () => Promise<Result>) => Promise<Result> {
  let tail = Promise.resolve()
  return (run) => {
    const { promise: left, resolve: leave } = Promise.withResolvers<void>()
    const result = tail.then(run).finally(leave)
    tail = left
    return result
  }
}
