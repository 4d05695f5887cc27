import { servicePrefix } from '../../../counters/evaluations/cells.ts'

/** The clients that have evaluated a flag, sorted by name. */
export interface Clients {
  /** Families by their `User-Agent`, such as `python-requests`. */
  readonly clients: readonly string[]
  /** Names of API keys, such as `orders-api`. */
  readonly services: readonly string[]
}

/** Separates the names in cells with `clientReason`. */
export function parseClients(names: Iterable<string>): Clients {
  const sorted = [...names].sort()
  return {
    clients: sorted.filter((name) => !name.startsWith(servicePrefix)),
    services: sorted.flatMap((name) => (name.startsWith(servicePrefix) ? name.slice(servicePrefix.length) : [])),
  }
}
