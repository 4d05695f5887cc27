/** Explains why the rows of a large experiment add up to less than its total. */
export function describeSampling(oneIn: number): string {
  return `The rows show a random sample of 1 in ${oneIn} users, and the total is estimated from it. The intervals account for this.`
}
