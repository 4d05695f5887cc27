import { memoize } from '../../base/cache/memoize.ts'
import { joinClientLabel, parseClientLabel } from './client-label.ts'
import { clientFamily } from './flag-tally.ts'

/** Maximum clients between two flushes. More than a `FlagTally` stores. */
const clientsMax = 32

/** Reduces a label to what the counters store, because browsers have thousands of user agents. */
const shortLabel = memoize(1_000, (label) => {
  const { userAgent, service } = parseClientLabel(label)
  const family = userAgent === undefined ? undefined : clientFamily(userAgent)
  return service === undefined ? (family ?? '') : joinClientLabel(family, service)
})

/** The clients of counts that wait for a flush. A client that evaluates rarely counts like a busy one. */
export class RecentClients {
  readonly #labels = new Set<string>()
  #last: string | undefined

  /** Takes a `clientLabel`. */
  add(label: string | undefined): void {
    if (label === undefined || label === this.#last) return
    this.#last = label
    if (this.#labels.size < clientsMax) this.#labels.add(shortLabel(label))
  }

  /** Returns and forgets the labels. */
  drain(): string[] {
    const labels = [...this.#labels]
    this.#labels.clear()
    this.#last = undefined
    return labels
  }
}
