import fc from 'fast-check'

/* All generators draw from these few names, so that independent steps meet at the same flag. */

export const namespaces = ['shop', 'billing'] as const
export const environments = ['default', 'staging', 'production', 'canary'] as const
/** A flag refers only to those before it, so references have no cycles. `Old_Flag` violates the pattern for keys. */
export const flagKeys = ['pay', 'cart', 'Old_Flag', 'theme', 'search'] as const
/** Keys that no company has at its start. */
export const newFlagKeys = ['wallet', 'New_Flag'] as const
export const segmentKeys = ['testers', 'Key_Accounts'] as const
/** `42` is also the id of a company. */
const users = ['user-1', 'user-2', 'user-3', 'user-4', 'user-5', '42'] as const
export const companyIds = ['acme', 'globex', 'initech', '42'] as const
export const countries = ['DE', 'FR', 'US'] as const

/** Each user in three companies. All attributes are texts, which the SDKs of all vendors can send. */
export const contexts = users.flatMap((targetingKey, user) =>
  [0, 1, 2].map((membership) => ({
    targetingKey,
    company: companyIds[(user + membership) % companyIds.length] as string,
    country: countries[user % countries.length] as string,
    signedUp: user % 2 === 0 ? '2020-01-01T00:00:00Z' : '2099-01-01T00:00:00Z',
  })),
)

/** A word that follows a line break in generated texts. No line of any output may begin with it. */
export const forgedLine = 'FORGED'

export const namespace = fc.constantFrom(...Array<string>(7).fill('shop'), 'billing')
export const environment = fc.constantFrom<string>('default', ...environments)
export const otherEnvironment = fc.constantFrom<string>(...environments.slice(1))
export const flagKey = fc.constantFrom<string>(...flagKeys, ...flagKeys, ...flagKeys, 'wallet')
export const newFlagKey = fc.constantFrom<string>(...newFlagKeys, 'wallet', 'wallet', 'wallet', 'pay')
export const segmentKey = fc.constantFrom<string>(...segmentKeys)
export const user = fc.constantFrom<string>(...users)
/** The id that also names a company, in half of the cases. */
export const removedUser = fc.oneof(user, fc.constant('42'))
export const someUsers = fc.uniqueArray(user, { minLength: 1, maxLength: 2 })
export const variation = fc.constantFrom('on', 'off')
export const percentage = fc.constantFrom(0, 10, 50, 50, 75, 100)
/** Text of users: ordinary, with control characters, and with a mark that reverses the direction. */
export const text = fc.constantFrom('as planned', 'Größe 2 & more', `a\u001b[2J\n${forgedLine} b`, 'left\u202eright')
/** A placeholder for a time after the start. See `placeholders.ts`. */
export const laterTime = fc.constantFrom(30, 120, 3_000, 200_000).map((minutes) => `{{time:${minutes}}}`)

/** Returns the value in about one of three cases. */
export function sometimes<T>(arbitrary: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> {
  return fc.oneof({ weight: 2, arbitrary: fc.constant(undefined) }, { weight: 1, arbitrary })
}

/** Removes properties that are undefined, so that generated values equal their JSON. */
export function defined<T extends object>(value: T): T {
  return Object.fromEntries(Object.entries(value).filter(([, one]) => one !== undefined)) as T
}
