import fc from 'fast-check'
import { inputCount } from './input-count.ts'

/**
 * The seed of all random test data. `npm test` always uses the same one, so that a failure comes from a change and not
 * from chance. `npm run test:repeat` and `npm run test:fuzz` use a new seed and print it.
 */
export const randomSeed = Number(process.env.FUZZ_SEED)

fc.configureGlobal({ seed: randomSeed, numRuns: inputCount() })
