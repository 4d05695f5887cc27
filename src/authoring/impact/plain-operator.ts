import type { Condition, Operator, VendorOperator } from '../../evaluation/model/model.ts'

export type Comparison = Extract<Condition, { readonly attribute: string }>
export type PlainOperator = Exclude<Operator, VendorOperator>

const counterparts: Readonly<Record<VendorOperator, PlainOperator>> = {
  'flagd:in': 'in',
  'flagd:starts_with': 'startsWith',
  'flagd:ends_with': 'endsWith',
  'unleash:IN': 'in',
  'unleash:STR_STARTS_WITH': 'startsWith',
  'unleash:STR_ENDS_WITH': 'endsWith',
  'unleash:STR_CONTAINS': 'contains',
  'unleash:NUM_EQ': 'in',
  'unleash:NUM_GT': 'gt',
  'unleash:NUM_GTE': 'gte',
  'unleash:NUM_LT': 'lt',
  'unleash:NUM_LTE': 'lte',
  'unleash:DATE_AFTER': 'after',
  'unleash:DATE_BEFORE': 'before',
  'unleash:SEMVER_EQ': 'semverEq',
  'unleash:SEMVER_GT': 'semverGt',
  'unleash:SEMVER_GTE': 'semverGte',
  'unleash:SEMVER_LT': 'semverLt',
  'unleash:SEMVER_LTE': 'semverLte',
  'unleash:REGEX': 'matches',
  'unleash:IN_CIDR': 'cidr',
  'goff:eq': 'in',
  'goff:ne': 'notIn',
  'goff:gt': 'gt',
  'goff:lt': 'lt',
  'goff:ge': 'gte',
  'goff:le': 'lte',
  'goff:co': 'contains',
  'goff:sw': 'startsWith',
  'goff:ew': 'endsWith',
  'goff:in': 'in',
  'launchdarkly:in': 'in',
  'launchdarkly:lessThan': 'lt',
  'launchdarkly:lessThanOrEqual': 'lte',
  'launchdarkly:greaterThan': 'gt',
  'launchdarkly:greaterThanOrEqual': 'gte',
  'launchdarkly:before': 'before',
  'launchdarkly:after': 'after',
  'launchdarkly:semVerEqual': 'semverEq',
  'launchdarkly:semVerLessThan': 'semverLt',
  'launchdarkly:semVerGreaterThan': 'semverGt',
}

/** GO Feature Flag also uses these to sort text. */
const textCounterparts: Readonly<Partial<Record<Operator, PlainOperator>>> = {
  'goff:gt': 'textGt',
  'goff:lt': 'textLt',
  'goff:ge': 'textGte',
  'goff:le': 'textLte',
}

/** Returns our operator that is closest to a vendor's. That is good enough to pick examples and words, not to evaluate. */
export function toPlainOperator({ op, values = [] }: Comparison): PlainOperator {
  return (typeof values[0] === 'string' && textCounterparts[op]) || (counterparts[op as VendorOperator] ?? op)
}
