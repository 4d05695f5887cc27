/**
 * Special functions for the statistics. Packages with them need 370 KB of WebAssembly (cephes, 16 MB in memory) or 167
 * packages (@stdlib). The tests compare the results with cephes.
 */

const halfLnTwoPi = 0.5 * Math.log(2 * Math.PI)
/** B(2k) / (2k (2k - 1)): the terms of Stirling's series, the highest power first. */
const stirling = [-3617 / 122_400, 1 / 156, -691 / 360_360, 1 / 1_188, -1 / 1_680, 1 / 1_260, -1 / 360, 1 / 12] as const

/** ln Γ(x) for x > 0, to 15 digits: Stirling's series from 10 on, and Γ(x + 1) = x Γ(x) below. */
export function lnGamma(x: number): number {
  let shifted = x
  let product = 1
  while (shifted < 10) product *= shifted++
  const inverseSquare = 1 / (shifted * shifted)
  let series = 0
  for (const term of stirling) series = series * inverseSquare + term
  return (shifted - 0.5) * Math.log(shifted) - shifted + halfLnTwoPi + series / shifted - Math.log(product)
}

/** ln B(a, b) for a, b > 0. */
export function lnBeta(a: number, b: number): number {
  return lnGamma(a) + lnGamma(b) - lnGamma(a + b)
}
