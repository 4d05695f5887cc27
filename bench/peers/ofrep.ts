import type { Question } from '../support/wrk.ts'
import { type Asked, answered, type Peer } from './peer.ts'

/**
 * Returns the flags of a server by key. A request for one flag selects it from a thousand. Each compares with its own
 * key too, like the flags of the node.
 */
export function flagsByKey<Flag>(asked: Asked, flagOf: (key: string) => Flag): Readonly<Record<string, Flag>> {
  const count = asked === 'single' ? 1_000 : answered[asked]
  const keys = Array.from({ length: count }, (_, i) => `flag-${i}`)
  return Object.fromEntries(keys.map((key) => [key, flagOf(key)]))
}

/** Requests and responses of servers with OFREP. */
export const byOfrep: Pick<Peer, 'question' | 'valuesOf'> = {
  question(asked, subjects): Question {
    const path = `/ofrep/v1/evaluate/flags${asked === 'single' ? `/flag-500` : ''}`
    return { method: 'POST', requests: subjects.map((context) => ({ path, body: JSON.stringify({ context }) })) }
  },
  valuesOf(response) {
    const { flags, value } = response as {
      readonly flags?: readonly { readonly value: unknown }[]
      readonly value?: unknown
    }
    return flags ? flags.map((flag) => flag.value) : [value]
  },
}
