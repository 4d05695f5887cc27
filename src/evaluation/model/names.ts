/** In the order of `Date.getUTCDay`. */
export const weekdays = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'] as const

/** The number of buckets, one per 0.01%. A rollout's weights add up to it. */
export const bucketsCount = 10_000

/** Operators that use the current time unless the context contains a time. */
export const unleashClockOperators: ReadonlySet<string> = new Set(['unleash:DATE_AFTER', 'unleash:DATE_BEFORE'])

/** The name of events that only report an exposure. */
export const exposureEvent = 'flags.exposure'

/**
 * Hash algorithms. `flags` is murmur3_x86_32(utf8(`{subject}:{salt or flag key}`), seed 0) mod 10,000. The others
 * belong to imported flags, see `compile/vendors/`. `unleash` decides whether a strategy applies, `unleashVariants`
 * selects the variant.
 */
export const rolloutAlgorithms = ['flags', 'flagd', 'unleash', 'unleashVariants', 'goff', 'launchdarkly'] as const

/** Algorithms that schema 1 lacks, with the schema that added them. */
export const newerAlgorithms: ReadonlyMap<string | undefined, number> = new Map([
  ['goff', 2],
  ['launchdarkly', 3],
])
