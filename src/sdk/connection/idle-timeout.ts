import { onVisibility } from '../../base/hidden-tab.ts'
import { unrefTimer } from './release-process.ts'

/**
 * If a timer fires this many milliseconds late, the process was suspended. Data that has arrived in the meantime must
 * be read first. This applies once, because each timer of a frozen function is late.
 */
const heldUpMs = 500

/**
 * Aborts a request when it stalls or its parent signal aborts. We avoid `AbortSignal.any`, which leaks every request
 * made with a long-lived signal and is missing on older platforms.
 */
export class IdleTimeout {
  readonly #controller = new AbortController()
  readonly #parent: AbortSignal
  #timer: ReturnType<typeof setTimeout> | undefined
  /** True if the request has timed out, but not if the caller has aborted it. */
  expired = false

  constructor(parent: AbortSignal) {
    this.#parent = parent
    if (parent.aborted) this.#controller.abort()
    else parent.addEventListener('abort', this.#abort)
  }

  get signal(): AbortSignal {
    return this.#controller.signal
  }

  /** Restarts the timeout. */
  wait(ms: number, isExtension = false): void {
    clearTimeout(this.#timer)
    const dueMs = performance.now() + ms
    const expire = () => {
      if (!isExtension && performance.now() - dueMs > heldUpMs) return this.wait(heldUpMs, true)
      this.expired = true
      this.#abort()
    }
    this.#timer = unrefTimer(setTimeout(expire, ms))
  }

  /** Must be called after the request. Aborts it if it is still running. */
  end(): void {
    clearTimeout(this.#timer)
    this.#parent.removeEventListener('abort', this.#abort)
    this.#abort()
  }

  readonly #abort = () => this.#controller.abort()
}

/** Resolves after `ms` milliseconds, or immediately when the signal aborts or the user shows or hides the tab. */
export function pause(ms: number, signal: AbortSignal = new AbortController().signal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) return resolve()
    const done = () => {
      clearTimeout(timer)
      signal.removeEventListener('abort', done)
      forget()
      resolve()
    }
    const timer = unrefTimer(setTimeout(done, ms))
    signal.addEventListener('abort', done)
    const forget = onVisibility(done)
  })
}
