import type { Writable } from 'node:stream'
import { streamBacklogBytesMax } from '../../base/limits.ts'

/** A stream with the data that its client has not read yet. */
export interface BackloggedStream {
  readonly sink: Writable
  /** The last time when the client had read everything or a slice, in monotonic milliseconds. */
  readonly emptyMs: number
  /** The pending frame for which `isShared` holds. A stream with such a frame accepts no further one. */
  readonly shared: Buffer | undefined
  /** True while `writeInSlices` writes that frame. The sink then has only a copy of one slice. */
  readonly isSliced: boolean
}

/** True for a large frame, which streams do not copy. */
export function isShared(frame: Buffer): boolean {
  return frame.length > streamBacklogBytesMax
}

/**
 * Tracks the memory used by unsent stream data. A shared frame counts once. The largest frame is exempt, so that
 * clients can receive a ruleset of any size.
 */
export class Backlog<Stream extends BackloggedStream> {
  bytes = 0
  readonly #waiting: Stream[]
  /** The number of streams with each frame that counts. */
  readonly #holders = new Map<Buffer, number>()

  constructor(streams: Iterable<Stream>) {
    this.#waiting = [...streams].filter(({ sink }) => sink.writableLength > 0)
    let largest: Buffer | undefined
    for (const stream of this.#waiting) {
      const { shared } = stream
      this.bytes += countOwnBytes(stream)
      if (!shared) continue
      this.#holders.set(shared, (this.#holders.get(shared) ?? 0) + 1)
      if (shared.length > (largest?.length ?? 0)) largest = shared
    }
    if (largest) this.#holders.delete(largest)
    for (const frame of this.#holders.keys()) this.bytes += frame.length
  }

  /** Removes and returns the streams that have not read for longest, until the rest fits `bytesMax`. */
  removeSlowest(bytesMax: number): readonly Stream[] {
    if (this.bytes <= bytesMax) return []
    const costly = this.#waiting.filter(({ shared }) => !shared || this.#holders.has(shared))
    const removed: Stream[] = []
    for (const stream of costly.sort((a, b) => a.emptyMs - b.emptyMs)) {
      if (this.bytes <= bytesMax) break
      removed.push(stream)
      this.bytes -= countOwnBytes(stream)
      const { shared } = stream
      if (!shared) continue
      const left = (this.#holders.get(shared) ?? 0) - 1
      this.#holders.set(shared, left)
      if (left === 0) this.bytes -= shared.length
    }
    return removed
  }
}

function countOwnBytes({ sink, shared, isSliced }: BackloggedStream): number {
  return Math.max(0, sink.writableLength - (isSliced ? 0 : (shared?.length ?? 0)))
}
