import { parseLooseDate } from '../../model/values/loose-date.ts'
import type { Libraries } from '../libraries.ts'
import { compileFlagdBuckets } from './flagd-buckets.ts'
import { flagdConditionOperators } from './flagd-condition-operators.ts'
import { compileGoffBuckets } from './goff-buckets.ts'
import { goffOperators } from './goff-operators.ts'
import { compileLaunchDarklyBuckets } from './launchdarkly-buckets.ts'
import { launchDarklyOperators } from './launchdarkly-operators.ts'
import { compileUnleashBuckets, compileUnleashVariantBuckets } from './unleash-buckets.ts'
import { unleashOperators } from './unleash-operators.ts'

/** Vendor-specific operators, hash functions and date parsing, which imported flags keep using. */
export const vendorRules: Libraries['foreign'] = {
  operators: { ...flagdConditionOperators, ...unleashOperators, ...goffOperators, ...launchDarklyOperators },
  buckets: {
    flagd: compileFlagdBuckets,
    unleash: compileUnleashBuckets,
    unleashVariants: compileUnleashVariantBuckets,
    goff: compileGoffBuckets,
    launchdarkly: compileLaunchDarklyBuckets,
  },
  parseLooseDate,
}
