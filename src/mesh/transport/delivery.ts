import type { Address } from '../../replica/ports.ts'

/** The result of a request to a peer. */
export interface Delivery {
  readonly to: Address
  readonly url: string
  readonly startedMs: number
  readonly endedMs: number
  /** The cause of a failure, or null. */
  readonly failure: string | null
}
