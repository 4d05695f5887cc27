import type { Condition, Rollout } from '../../../evaluation/model/model.ts'
import { bucketsCount } from '../../../evaluation/model/names.ts'
import { allOf, never } from '../../../formats/join-conditions.ts'
import { equals, translateAttribute, translateConstraint } from './unleash-conditions.ts'
import type { UnleashStrategy } from './unleash-document.ts'

/** Combines the constraints, the segments and the built-in condition of a strategy. */
export function translateStrategy(strategy: UnleashStrategy, segments: ReadonlyMap<number, unknown>): Condition {
  const { constraints, segments: ids, name } = strategy
  const activate = Object.hasOwn(activations, name) ? activations[name] : undefined
  return allOf([
    ...(constraints ?? []).map(translateConstraint),
    ...(ids ?? []).map((id) => (segments.has(id) ? { segment: segmentKey(id) } : never)),
    ...(activate ? activate(readParameters(strategy)) : [never]),
  ])
}

/** Uses the id, because segment names in Unleash are not unique. */
export function segmentKey(id: number): string {
  return `unleash:${id}`
}

/** Returns a parameter as text, or '' if it is missing. */
type Parameters = (name: string) => string

export function readParameters({ parameters }: UnleashStrategy): Parameters {
  return (name) => String((parameters && Object.hasOwn(parameters, name) ? parameters[name] : '') ?? '')
}

/**
 * Conditions of the built-in strategies, all of which must match. Other strategies enable no user, as in clients that
 * do not know them. `applicationHostname` refers to the client's host, which is the attribute `hostname` here.
 */
const activations: Readonly<Record<string, (parameters: Parameters) => Condition[]>> = {
  default: () => [],
  userWithId: (parameters) => [matchList('targetingKey', parameters('userIds'))],
  flexibleRollout: (parameters) =>
    share(translateStickiness(parameters('stickiness') || 'default'), parameters('groupId'), parameters('rollout')),
  gradualRolloutUserId: (parameters) => share('targetingKey', parameters('groupId'), parameters('percentage')),
  gradualRolloutSessionId: (parameters) => share('sessionId', parameters('groupId'), parameters('percentage')),
  gradualRolloutRandom: (parameters) => share('random', parameters('groupId'), parameters('percentage')),
  remoteAddress: (parameters) => [remoteAddress(parameters('IPs'))],
  applicationHostname: (parameters) => [matchList('hostname', parameters('hostNames'), { caseInsensitive: true })],
}

/** Ignores spaces around commas, but not before the first and after the last item, as Unleash does. */
function splitList(text: string): string[] {
  if (text === '') return []
  const items = text.split(',')
  return items.map((item, index) => {
    const begun = index === 0 ? item : item.trimStart()
    return index === items.length - 1 ? begun : begun.trimEnd()
  })
}

function matchList(attribute: string, list: string, how: { readonly caseInsensitive?: true } = {}): Condition {
  const values = splitList(list)
  return values.length === 0 ? never : { attribute, op: 'in', values, ...how }
}

/** IPv6 addresses match only in the same notation. */
function remoteAddress(list: string): Condition {
  const addresses = splitList(list)
  const blocks = addresses.filter((address) => !address.includes(':'))
  return {
    any: [equals('remoteAddress', addresses), { attribute: 'remoteAddress', op: 'unleash:IN_CIDR', values: blocks }],
  }
}

/** Returns `bucketBy` for a stickiness, or undefined for `default`. */
export function translateStickiness(stickiness: string): string | undefined {
  return stickiness === 'default' ? undefined : translateAttribute(stickiness)
}

/** Matches the first `percentage` of the hundred buckets of Unleash. There are no fractions. */
function share(bucketBy: string | undefined, salt: string, percentage: string): Condition[] {
  const below = Math.min(Math.floor(Number(percentage)) * (bucketsCount / 100), bucketsCount)
  if (!(below >= 0)) return [never]
  const isForAll = bucketBy === undefined || bucketBy === 'random'
  if (below === bucketsCount && isForAll) return []
  return [{ bucket: { algorithm: 'unleash', ...(bucketBy === undefined ? {} : { bucketBy }), salt, below } }]
}

/**
 * Returns a rollout for a condition that is a plain percentage of all users, so that people can edit the percentage.
 * Contexts without the required attribute get the last weight, which is `disabled`.
 */
export function shareRollout(condition: Condition, enabled: string, disabled: string): Rollout | undefined {
  if (!('bucket' in condition)) return undefined
  const { below, ...bucketing } = condition.bucket
  const weights = [
    { variation: enabled, weight: below },
    { variation: disabled, weight: bucketsCount - below },
  ]
  return { ...bucketing, weights }
}
