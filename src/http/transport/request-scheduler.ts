import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { pipelinedMax, queuedBytesMax, requestsSliceMs } from '../../base/limits.ts'

/** The requests of a connection in the current iteration of the event loop. */
interface Pipelined extends Socket {
  flagsIteration?: number
  flagsRequests?: number
  /**
   * The Node.js parser of the connection. The return value of `onIncoming` controls how it continues. None of this is
   * documented.
   */
  readonly parser?: { onIncoming?: () => number } | null
}

/** Milliseconds to process requests in an iteration that accepted a connection. At least one request is processed. */
const acceptingSliceMs = 0.1
/** Maximum immediates for waiting requests. */
const immediatesMax = 32
/** Bytes of a body that Node.js can buffer before it stops reading the connection. */
const bufferedBytesMax = 192 * 1024

type Queued = readonly [socket: Socket, work: () => void, bytes: number]

/** Makes the parser skip the rest of its input. */
const stopParsing = () => 2

export interface RequestScheduler {
  readonly onRequest: RequestListener
  readonly onConnection: () => void
  /**
   * Processes a request of the connection, in this iteration or a later one. `comesInBursts` is true for a kind of
   * which thousands arrive together. These have their own queue, which takes turns with that of all other requests.
   * `bytes` is the memory that the request holds while it waits.
   */
  readonly take: (socket: Socket, work: () => void, comesInBursts?: boolean, bytes?: number) => void
}

/**
 * Processes the input of a connection, then the first request that `node:http` finds in it. By then, the parser has
 * usually delivered the body, which is faster to read than a stream.
 */
class InputPhase {
  #socket: Socket | undefined
  #handle: (() => void) | undefined

  process(socket: Socket, work: () => void): void {
    this.#socket = socket
    work()
    this.#socket = undefined
    const handle = this.#handle
    this.#handle = undefined
    if (!socket.destroyed) handle?.()
  }

  /** Takes the first request of the current input. Returns false for all others. */
  takeRequest(socket: Socket, handle: () => void): boolean {
    if (socket !== this.#socket) return false
    this.#socket = undefined
    this.#handle = handle
    return true
  }

  /** True while a request waits for the end of its input. */
  get hasRequest(): boolean {
    return this.#handle !== undefined
  }
}

/**
 * Keeps iterations of the event loop short, because everything else waits for them: gossip, timers and new connections,
 * of which libuv accepts one per iteration.
 *
 * Processes requests for `requestsSliceMs` per iteration, and for much less while connections arrive. Further requests
 * wait for the next iteration, in order. Closes a connection that sends more than `pipelinedMax` requests in one
 * iteration: Node.js reads 64 KB and more at a time, which can contain thousands of small requests.
 */
export function createRequestScheduler(handler: RequestListener, onCut: () => void): RequestScheduler {
  let iteration = 0
  let isEndSet = false
  let startedMs = 0
  /**
   * True if a connection arrived in this iteration, or in the last one. More connections are then likely to be waiting.
   */
  let hasAccepted = false
  let hadAccepted = false
  const waiting = new Queue<Queued>()
  const burst = new Queue<Queued>()
  let isBurstNext = false
  let queuedBytes = 0
  const input = new InputPhase()
  /** Waiting requests that this iteration has processed, and immediates scheduled for the others. */
  let taken = 0
  let set = 0

  function endTurn(): void {
    iteration++
    isEndSet = false
    taken = 0
    startedMs = performance.now()
    hadAccepted = hasAccepted
    hasAccepted = false
  }

  function setEnd(): void {
    isEndSet = true
    setImmediate(endTurn)
  }

  const isOver = () => performance.now() - startedMs > (hasAccepted || hadAccepted ? acceptingSliceMs : requestsSliceMs)

  /**
   * Schedules twice as many immediates as this iteration has processed. With one per request, most would run after the
   * time limit and be scheduled again.
   */
  function setNext(): void {
    const most = Math.min(waiting.length + burst.length, immediatesMax, 2 * taken + 2)
    for (; set < most; set++) setImmediate(takeNext)
  }

  /**
   * Processes one request per immediate. Node.js runs its follow-up work between two immediates, so that it counts
   * towards the time limit.
   */
  function takeNext(): void {
    set--
    // Long work can have run since the end of the last iteration, and must not use up the time of requests.
    if (taken === 0) startedMs = performance.now()
    const next = isOver() ? undefined : shiftAlternately()
    if (next) taken++
    else if (!isEndSet) setEnd()
    setNext()
    if (next) processQueued(next)
  }

  function processQueued([socket, work, bytes]: Queued): void {
    queuedBytes -= bytes
    if (!socket.destroyed) input.process(socket, work)
  }

  /**
   * Processes the oldest requests early, until the rest fits the budget. Each one is then rejected, answered or charged
   * to its API key. Dropping requests instead would let clients without a key crowd out valid ones.
   */
  function processExcess(): void {
    while (queuedBytes > queuedBytesMax) processQueued(shiftAlternately() as Queued)
  }

  function shiftAlternately(): Queued | undefined {
    isBurstNext = !isBurstNext
    return isBurstNext ? (burst.shift() ?? waiting.shift()) : (waiting.shift() ?? burst.shift())
  }

  function onRequest(request: IncomingMessage, response: ServerResponse): void {
    const socket: Pipelined = request.socket
    if (socket.destroyed) return
    socket.flagsRequests = socket.flagsIteration === iteration ? (socket.flagsRequests ?? 0) + 1 : 1
    socket.flagsIteration = iteration
    if (socket.flagsRequests > pipelinedMax) {
      onCut()
      // Otherwise Node.js creates objects for thousands of requests that it has read, and keeps them until the
      // connection closes.
      if (socket.parser) socket.parser.onIncoming = stopParsing
      socket.destroy()
    } else take(socket, () => handler(request, response), false, estimateBufferedBytes(request))
  }

  function take(socket: Socket, work: () => void, comesInBursts = false, bytes = 0): void {
    if (!isEndSet) {
      setEnd()
      startedMs = performance.now()
    }
    // The request need not wait again after its input had its iteration.
    if (input.takeRequest(socket, work)) return
    const queue = comesInBursts ? burst : waiting
    if (waiting.length + burst.length === 0 && !input.hasRequest && !isOver()) input.process(socket, work)
    else {
      queue.push([socket, work, bytes])
      queuedBytes += bytes
      // Runs after the parser has returned, but before Node.js reads the next connection.
      if (queuedBytes > queuedBytesMax) process.nextTick(processExcess)
      setNext()
    }
  }

  return {
    onRequest,
    take,
    onConnection() {
      hasAccepted = true
    },
  }
}

function estimateBufferedBytes({ headers }: IncomingMessage): number {
  if (headers['transfer-encoding'] !== undefined) return bufferedBytesMax
  return Math.min(Number(headers['content-length'] ?? 0), bufferedBytesMax)
}

/**
 * A first-in, first-out queue in a reusable array. An array with `push` and `shift` leaves old copies behind, which V8
 * collects late and which keep their items alive. With requests as items, a node under load ran full garbage
 * collections more than twice as often.
 */
export class Queue<Item> {
  #places: (Item | undefined)[] = new Array(64).fill(undefined)
  #first = 0
  #length = 0

  get length(): number {
    return this.#length
  }

  push(item: Item): void {
    if (this.#length === this.#places.length) this.#grow()
    this.#places[(this.#first + this.#length++) % this.#places.length] = item
  }

  /** Returns undefined if the queue is empty. */
  shift(): Item | undefined {
    if (this.#length === 0) return undefined
    const item = this.#places[this.#first]
    this.#places[this.#first] = undefined
    this.#first = (this.#first + 1) % this.#places.length
    this.#length--
    return item
  }

  /** Removes and returns the items until the queue is empty. */
  *drain(): Generator<Item, void> {
    for (let item = this.shift(); item !== undefined; item = this.shift()) yield item
  }

  #grow(): void {
    const inOrder = [...this.#places.slice(this.#first), ...this.#places.slice(0, this.#first)]
    this.#places = inOrder.concat(new Array(inOrder.length).fill(undefined))
    this.#first = 0
  }
}
