import { agreedMs, lacksPeers } from './newer-versions.ts'

/**
 * Compares what a client has loaded with what its stream has announced. A node announces each change once, but a load
 * balancer can pass the load to a node that does not have the change yet (docs/decisions/061).
 */
export class StreamPosition {
  /** True while the client may lack an announced change. It must then load again, and cannot build on events. */
  isBehind = false
  #root: string | undefined
  #atMs = 0

  /** Notes the root at the start of a stream or in an event. undefined at the end of the stream. */
  announce(root: string | undefined): void {
    // Scheduled changes add their time, which responses do not have.
    this.#root = root?.split('.')[0]
    this.#atMs = Date.now()
    this.isBehind &&= root !== undefined
  }

  /**
   * Notes the root of a response. If it differs from the announced one, it can be older or newer. It counts as newer
   * after the nodes have had time to agree.
   */
  loaded(root: string | undefined, headers: Headers): void {
    this.isBehind = !!this.#root && root !== this.#root && (lacksPeers(headers) || Date.now() - this.#atMs < agreedMs)
  }
}
