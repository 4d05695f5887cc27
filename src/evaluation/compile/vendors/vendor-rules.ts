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

/** Vendor-specific operators, hash functions and date parsing, which imported flags keep using. */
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
