import { write } from 'node:fs'

/** Buffers several minutes of logs at `info`. Any more lines are dropped. */
const waitingBytesMax = 4 * 1024 * 1024
/** Milliseconds until the next attempt after the reader was busy. */
const retryMs = 100
/** Lines are batched because each write wakes another thread, which costs more than all the other logging work. */
const gatherMs = 10

/** The part of `write` in `node:fs` that is used here. */
type Write = (
  descriptor: number,
  bytes: Buffer,
  done: (error: NodeJS.ErrnoException | null, written: number) => void,
) => void

/**
 * Writes lines to a file descriptor in order, without blocking, and drops what it cannot write. Pino's own destination
 * (sonic-boom 4) retries forever and hangs the process if a pipe's reader exits.
 */
export class LineWriter {
  readonly #descriptor: number
  readonly #write: Write
  #waiting: string[] = []
  #waitingBytes = 0
  /** True from the first line until none has arrived for `gatherMs`. */
  #writing = false
  #gathering: NodeJS.Timeout | undefined
  #idle: (() => void)[] = []
  /** Lines that were dropped since the last successful write. */
  #lost = 0
  /** Called with the number of dropped lines when writing works again. */
  onRecovered: (lost: number) => void = () => undefined

  constructor(descriptor: number, to: Write = write) {
    this.#descriptor = descriptor
    this.#write = to
  }

  write(line: string): void {
    if (this.#waitingBytes + line.length > waitingBytesMax) {
      this.#lost++
      return
    }
    this.#waiting.push(line)
    this.#waitingBytes += line.length
    if (this.#writing) return
    // Defer the write, so that lines from the same event loop iteration go out together.
    this.#writing = true
    setImmediate(() => this.#writeNext())
  }

  /** Resolves when all lines are written, or after the timeout. */
  flush(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      if (!this.#writing) return resolve()
      const timer = setTimeout(resolve, timeoutMs)
      this.#idle.push(() => {
        clearTimeout(timer)
        resolve()
      })
      if (this.#gathering) this.#writeNext()
    })
  }

  #takeLost(): number {
    const lost = this.#lost
    this.#lost = 0
    return lost
  }

  #writeNext(): void {
    clearTimeout(this.#gathering)
    this.#gathering = undefined
    if (this.#waiting.length === 0) {
      this.#writing = false
      for (const idle of this.#idle.splice(0)) idle()
      return
    }
    const bytes = Buffer.from(this.#waiting.join(''))
    this.#waiting = []
    this.#writeBytes(bytes)
  }

  #writeBytes(bytes: Buffer): void {
    this.#write(this.#descriptor, bytes, (error, written) => {
      if (error?.code === 'EAGAIN') {
        setTimeout(() => this.#writeBytes(bytes), retryMs).unref()
        return
      }
      const rest = error ? bytes.subarray(bytes.length) : bytes.subarray(written)
      if (rest.length > 0) return this.#writeBytes(rest)
      if (error) this.#lost += countLines(bytes)
      else if (this.#lost > 0) this.onRecovered(this.#takeLost())
      this.#waitingBytes = this.#waiting.reduce((sum, line) => sum + line.length, 0)
      if (this.#idle.length > 0) this.#writeNext()
      else this.#gathering = setTimeout(() => this.#writeNext(), gatherMs)
    })
  }
}

function countLines(bytes: Buffer): number {
  return bytes.toString('latin1').split('\n').length - 1
}
