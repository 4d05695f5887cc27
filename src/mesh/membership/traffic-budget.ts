import { TokenBucket } from '../transport/token-bucket.ts'

/**
 * Datagrams that membership may send per second of the slowed clock (`local-health.ts`), and in a burst. Each purpose
 * has its own share, so that none can starve another. Only probes, their answers and proofs of addresses
 * (`admission.ts`) have other limits.
 */
export const trafficShares = {
  /** Changes of members, for random members. */
  news: { perSecond: 12, burst: 30 },
  /** Messages to suspects and dead members, comparisons of views, and measurements of distances. */
  inquiries: { perSecond: 12, burst: 24 },
  /** Refutations, and corrections for senders that do not know their own state. */
  replies: { perSecond: 16, burst: 64 },
  /** Complete member lists, with about ten members per datagram. */
  lists: { perSecond: 12, burst: 24 },
} as const

export type Purpose = keyof typeof trafficShares

/** Caps membership traffic, however large or unstable the cluster is. */
export class TrafficBudget {
  readonly #nowMs: () => number
  readonly #budgets = new Map<Purpose, TokenBucket>()

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** Returns true if the node may send these datagrams. Later ones wait for what exceeds the budget. */
  take(purpose: Purpose, datagrams = 1): boolean {
    const { burst, perSecond } = trafficShares[purpose]
    return this.#budgets
      .getOrInsertComputed(purpose, () => new TokenBucket(burst, perSecond))
      .take(this.#nowMs(), datagrams)
  }
}
