/** Later nodes wait no longer, because all the nodes before them can be down or on an earlier release. */
const rankMax = 10

/**
 * Returns how long a node waits before a job that every node could do but only one should. The node with rank 0 acts
 * at once, and each further one leaves `stepMs` to the one before it.
 */
export function staggerMs(rank: number, stepMs: number): number {
  return Math.min(rank, rankMax) * stepMs
}
