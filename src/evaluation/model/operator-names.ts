/** flagd's operators that are stricter than ours. See `compile/vendors/flagd-condition-operators.ts`. */
export const flagdOperatorNames = ['flagd:in', 'flagd:starts_with', 'flagd:ends_with'] as const

/** Unleash's operators for which we have no equivalent. See `compile/vendors/unleash-operators.ts`. */
export const unleashOperatorNames = [
  'unleash:IN',
  'unleash:STR_STARTS_WITH',
  'unleash:STR_ENDS_WITH',
  'unleash:STR_CONTAINS',
  'unleash:NUM_EQ',
  'unleash:NUM_GT',
  'unleash:NUM_GTE',
  'unleash:NUM_LT',
  'unleash:NUM_LTE',
  'unleash:DATE_AFTER',
  'unleash:DATE_BEFORE',
  'unleash:SEMVER_EQ',
  'unleash:SEMVER_GT',
  'unleash:SEMVER_GTE',
  'unleash:SEMVER_LT',
  'unleash:SEMVER_LTE',
  'unleash:REGEX',
  'unleash:IN_CIDR',
] as const

/** GO Feature Flag's operators, which check the attribute's type. See `compile/vendors/goff-operators.ts`. */
export const goffOperatorNames = [
  'goff:eq',
  'goff:ne',
  'goff:gt',
  'goff:lt',
  'goff:ge',
  'goff:le',
  'goff:co',
  'goff:sw',
  'goff:ew',
  'goff:in',
] as const

/**
 * LaunchDarkly's operators, under their original names. They never coerce types. String comparisons use our own
 * operators instead. See `compile/vendors/launchdarkly-operators.ts`.
 */
export const launchDarklyOperatorNames = [
  'launchdarkly:in',
  'launchdarkly:lessThan',
  'launchdarkly:lessThanOrEqual',
  'launchdarkly:greaterThan',
  'launchdarkly:greaterThanOrEqual',
  'launchdarkly:before',
  'launchdarkly:after',
  'launchdarkly:semVerEqual',
  'launchdarkly:semVerLessThan',
  'launchdarkly:semVerGreaterThan',
] as const

/** Our own operators that schema 2 added. */
const operatorNamesOfSchema2 = [
  'textLt',
  'textLte',
  'textGt',
  'textGte',
  'sizeEq',
  'sizeGt',
  'sizeLt',
  'eqJson',
  'typeIs',
] as const

/** All condition operators. `compile/conditions/operators.ts` implements them. */
export const operatorNames = [
  'eq',
  'neq',
  'in',
  'notIn',
  'contains',
  'notContains',
  'startsWith',
  'endsWith',
  'matches',
  'lt',
  'lte',
  'gt',
  'gte',
  'between',
  'before',
  'after',
  'semverEq',
  'semverNeq',
  'semverLt',
  'semverLte',
  'semverGt',
  'semverGte',
  'semverRange',
  'cidr',
  'notCidr',
  'exists',
  'notExists',
  'modulo',
  'arrayContainsAny',
  'arrayContainsAll',
  ...operatorNamesOfSchema2,
  ...flagdOperatorNames,
  ...unleashOperatorNames,
  ...goffOperatorNames,
  ...launchDarklyOperatorNames,
] as const

/** Operators that schema 1 lacks, with the schema that added them. Older nodes do not know them. */
export const newerOperators: ReadonlyMap<string, number> = new Map([
  ...[...operatorNamesOfSchema2, ...flagdOperatorNames, ...goffOperatorNames, 'unleash:IN'].map(
    (name) => [name, 2] as const,
  ),
  ...launchDarklyOperatorNames.map((name) => [name, 3] as const),
])
