import { parseLooseDate } from '../../model/values/loose-date.ts'
import type { Libraries } from '../libraries.ts'
import { flagdBuckets } from './flagd-buckets.ts'
import { flagdConditionOperators } from './flagd-condition-operators.ts'
import { goffBuckets } from './goff-buckets.ts'
import { goffOperators } from './goff-operators.ts'
import { launchDarklyBuckets } from './launchdarkly-buckets.ts'
import { launchDarklyOperators } from './launchdarkly-operators.ts'
import { unleashBuckets, unleashVariantBuckets } from './unleash-buckets.ts'
import { unleashOperators } from './unleash-operators.ts'

/** The operators, hash functions and dates of other servers, which imported flags keep. */
export const vendorRules: Libraries['foreign'] = {
  operators: { ...flagdConditionOperators, ...unleashOperators, ...goffOperators, ...launchDarklyOperators },
  buckets: {
    flagd: flagdBuckets,
    unleash: unleashBuckets,
    unleashVariants: unleashVariantBuckets,
    goff: goffBuckets,
    launchdarkly: launchDarklyBuckets,
  },
  parseLooseDate,
}
