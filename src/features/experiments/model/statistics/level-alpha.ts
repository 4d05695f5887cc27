/**
 * Returns the share of the error level for samples at these levels. When a sample is full, a thinner one replaces it,
 * which adds a chance of an error. The shares of all levels add up to 1, so that all looks together keep the error
 * level.
 */
export function levelAlpha(alpha: number, levels: readonly number[]): number {
  return levels.reduce((left, level) => left / ((level + 1) * (level + 2)), alpha)
}

/** The share for complete samples, which produce most results. */
const completeShare = 0.9

/** Returns the same shares, with most of the error level for complete samples. */
export function sampledShare(levels: readonly number[]): number {
  const isComplete = levels.every((level) => level === 0)
  return isComplete ? completeShare : levelAlpha(1 - completeShare, levels)
}
