import type { Rollout } from '../evaluation/model/model.ts'

/** Explains why a flag cannot be expressed in a vendor's format. */
export class Inexpressible extends Error {}

/** Returns the attribute that identifies subjects. Throws Inexpressible for several, which only Flags supports. */
export function requireSingleAttribute(bucketBy: Rollout['bucketBy']): string | undefined {
  if (typeof bucketBy !== 'object') return bucketBy
  throw new Inexpressible(`its percentages identify users by the first of ${bucketBy.join(', ')}`)
}
