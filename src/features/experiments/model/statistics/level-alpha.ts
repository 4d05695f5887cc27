/**
 * Returns the share of alpha spent on samples at these levels. A full sample is replaced by a sparser one, which adds
 * another chance of error. The shares of all levels add up to 1, so the overall error rate stays within alpha.
 */
export function levelAlpha(alpha: number, levels: readonly number[]): number {
  return levels.reduce((left, level) => left / ((level + 1) * (level + 2)), alpha)
}

/** The share for complete samples, which produce most results. */
const completeShare = 0.9

/** Like `levelAlpha`, but spends most of alpha on complete samples. */
export function sampledShare(levels: readonly number[]): number {
  const isComplete = levels.every((level) => level === 0)
  return isComplete ? completeShare : levelAlpha(1 - completeShare, levels)
}
