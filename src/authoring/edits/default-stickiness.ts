import type { Bucketing } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'

/** True if `bucketBy` spells out what Unleash's algorithms do without it. They accept no list of attributes. */
export function isDefaultStickiness({ algorithm, bucketBy }: Bucketing): boolean {
  const isUnleash = algorithm === 'unleash' || algorithm === 'unleashVariants'
  return isUnleash && sameJson(bucketBy, ['targetingKey', 'sessionId'])
}
