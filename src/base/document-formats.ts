/** Supported import formats: our own, and those of other servers. */
export const documentFormats = ['flags', 'flagd', 'unleash', 'goff', 'launchdarkly'] as const
export type DocumentFormat = (typeof documentFormats)[number]

/** The formats of other servers, in alphabetical order. */
export const vendorFormats = documentFormats.filter((format) => format !== 'flags').sort()
