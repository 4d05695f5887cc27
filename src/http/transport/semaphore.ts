/** A counting semaphore. Tasks wait in arrival order. */
export class Semaphore {
  readonly #max: number
  #free: number
  readonly #waiting: { readonly units: number; readonly start: () => void }[] = []

  constructor(max: number) {
    this.#max = max
    this.#free = max
  }

  /** Runs work with one unit. */
  async take<T>(work: () => Promise<T>): Promise<T> {
    const release = await this.acquire(1)
    try {
      return await work()
    } finally {
      release()
    }
  }

  /** Waits for the units, at most for all. Returns a function that releases them, and ignores further calls. */
  async acquire(wanted: number): Promise<() => void> {
    let units = Math.min(wanted, this.#max)
    await new Promise<void>((start) => {
      this.#waiting.push({ units, start })
      this.#startNext()
    })
    return () => {
      this.#free += units
      units = 0
      this.#startNext()
    }
  }

  #startNext(): void {
    for (let next = this.#waiting[0]; next && next.units <= this.#free; next = this.#waiting[0]) {
      this.#waiting.shift()
      this.#free -= next.units
      next.start()
    }
  }
}
