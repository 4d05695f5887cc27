/** Examples that several routes share. */

export const context = { targetingKey: 'user-7', country: 'DE', plan: 'pro' }
const rule = { if: { attribute: 'country', op: 'in', values: ['DE', 'AT'] }, serve: { variation: 'on' } }
export const flag = { description: 'The one-page checkout', enabled: true, rules: [rule], rolloutPercentage: 25 }
export const newFlag = { key: 'new-checkout', ...flag }
export const segment = {
  description: 'Beta testers',
  included: ['user-7'],
  if: { attribute: 'plan', op: 'eq', values: ['pro'] },
}
export const newSegment = { key: 'testers', ...segment }

/** Example values of path and query parameters, by name. */
const parameters: Readonly<Record<string, unknown>> = {
  namespace: 'default',
  environment: 'prod',
  environments: 'qa,prod',
  since: '2027-01-31T00:00:00Z',
}

/** Returns the example of a parameter, or undefined if any text is valid. */
export function findExample(name: string, path: string): unknown {
  if (name === 'key') return path.startsWith('/segments') ? newSegment.key : newFlag.key
  return Object.hasOwn(parameters, name) ? parameters[name] : undefined
}
