import { join } from 'node:path'
import { suites } from './suites.ts'

/** The vectors in the repository. */
export const committed = {
  file: join(import.meta.dirname, '../../clients/vectors.jsonl'),
  seed: 1,
  evaluations: 40_000,
}

/** Returns one suite per line. */
export function vectorsText(seed: number, evaluations: number): string {
  return Array.from(suites(seed, evaluations), (suite) => `${JSON.stringify(suite)}\n`).join('')
}
