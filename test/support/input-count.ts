/**
 * Returns how many inputs a property test draws, given the number that it draws in CI. `FLAGS_FUZZ_RUNS` scales all
 * tests at once: it is 100 in CI, less in `npm test`, and far more in `npm run test:fuzz`.
 */
export function inputCount(inCi = 100): number {
  return Math.ceil((inCi * Number(process.env.FLAGS_FUZZ_RUNS ?? 100)) / 100)
}
