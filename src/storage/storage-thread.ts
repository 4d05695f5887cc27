import { extname } from 'node:path'
import { MessageChannel, type MessagePort, Worker } from 'node:worker_threads'
import type { OpenRequest, StoreTask } from './protocol.ts'

/** A thread for work that can block on the disk. It exits when its last directory closes. */
export class StorageThread {
  // Uses the extension of this file: `.ts` in a checkout, `.js` in a package.
  readonly #worker = new Worker(new URL(`./worker${extname(import.meta.url)}`, import.meta.url))

  /** Serves a directory on the port until the port closes. `onFailure` receives errors of the thread itself. */
  open(task: StoreTask, onFailure: (error: unknown) => void): MessagePort {
    this.#worker.once('error', onFailure)
    const { port1, port2 } = new MessageChannel()
    port1.once('close', () => this.#worker.off('error', onFailure))
    this.#worker.postMessage({ task, port: port2 } satisfies OpenRequest, [port2])
    return port1
  }

  /** Ends a thread without a directory. */
  end(): void {
    void this.#worker.terminate()
  }
}
