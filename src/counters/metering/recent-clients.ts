/** Maximum clients between two flushes. More than a `FlagTally` stores. */
const clientsMax = 32

/** The clients of counts that wait for a flush. A client that evaluates rarely counts like a busy one. */
export class RecentClients {
  readonly #labels = new Set<string>()
  #last: string | undefined

  /** Takes a `buildClientLabel`. */
  add(label: string | undefined): void {
    if (label === undefined || label === this.#last) return
    this.#last = label
    if (this.#labels.size < clientsMax) this.#labels.add(label)
  }

  /** Returns and forgets the labels. */
  drain(): string[] {
    const labels = [...this.#labels]
    this.#labels.clear()
    this.#last = undefined
    return labels
  }
}
