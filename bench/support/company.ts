import { usualCompany } from '../../test/support/usual-company.ts'

/*
 * The published workload: 350 flags of the generated company in production. They have segments, lists, e-mail domains
 * and percentages. This file adds versions, numbers and prerequisites, with other values for each flag.
 */

export type Comparison = {
  readonly attribute: string
  readonly op: 'in' | 'endsWith' | 'semverGt' | 'gte'
  readonly values: readonly (string | number)[]
}
export type Condition = Comparison | { readonly all: readonly Comparison[] } | { readonly segment: string }

/** The settings of a flag in production. Each rule serves `on`. */
export interface Settings {
  readonly enabled: true
  readonly prerequisites?: readonly { readonly flag: string; readonly variations: readonly ['on'] }[]
  readonly rules: readonly { readonly id: string; readonly if: Condition; readonly serve: object }[]
  readonly fallthrough:
    | { readonly variation: 'on' | 'off' }
    | { readonly rollout: { readonly weights: readonly { readonly weight: number }[] } }
}

export interface CompanyFlag {
  readonly key: string
  readonly environments: { readonly production: Settings }
}

export type Segment = { readonly key: string } & ({ readonly included: string[] } | { readonly if: Comparison })

const company = usualCompany({ flags: 350, namespaces: 1, segments: 20 })

export const segments = company.segments.map(({ namespace: _, ...segment }) => segment) as Segment[]

const generated = company.flags.map(({ namespace: _, ...flag }) => flag) as unknown as CompanyFlag[]
const parents = generated.filter((flag, i) => i % 10 !== 9 && percentOf(flag) === 100).slice(0, 8)

/** One flag in seven also compares a version, one in seven a number, and one in ten has a prerequisite. */
export const flags: readonly CompanyFlag[] = generated.map((flag, i) => {
  const { production } = flag.environments
  const added: Comparison | undefined = [
    { attribute: 'appVersion', op: 'semverGt', values: [`${4 + (i % 3)}.${i % 20}.${i % 11}`] } as const,
    { attribute: 'orders', op: 'gte', values: [10 + i] } as const,
  ][i % 7]
  const rules = [...production.rules, ...(added ? [{ id: 'added', if: added, serve: { variation: 'on' } }] : [])]
  const parent = i % 10 === 9 ? parents[Math.floor(i / 10) % parents.length] : undefined
  const prerequisites = parent && [{ flag: parent.key, variations: ['on'] as const }]
  return { ...flag, environments: { ...flag.environments, production: { ...production, rules, prerequisites } } }
})

/** Returns the share of the users without a matching rule who receive `on`. */
export function percentOf({ environments: { production } }: CompanyFlag): number {
  const { fallthrough } = production
  if ('rollout' in fallthrough) return (fallthrough.rollout.weights[0]?.weight ?? 0) / 100
  return fallthrough.variation === 'on' ? 100 : 0
}

/** Returns the condition of a segment, for servers without segments or without lists of users. */
export function conditionOf(key: string): Comparison {
  const segment = segments.find((one) => one.key === key) as Segment
  return 'if' in segment ? segment.if : { attribute: 'targetingKey', op: 'in', values: segment.included }
}

/** Returns the comparisons that must all match. */
export function comparisonsOf(condition: Condition): readonly Comparison[] {
  if ('segment' in condition) return [conditionOf(condition.segment)]
  return 'all' in condition ? condition.all : [condition]
}

export function hasRollout(flag: CompanyFlag): boolean {
  return 'rollout' in flag.environments.production.fallthrough
}

/** Five flags with at least two rules and a percentage. Requests for one flag use the first. */
export const fiveFlags = flags
  .filter((flag) => {
    const { rules, prerequisites } = flag.environments.production
    return hasRollout(flag) && rules.length >= 2 && !prerequisites
  })
  .slice(0, 5)

export const oneFlag = fiveFlags[0] as CompanyFlag

const members = segments.flatMap((segment) => ('included' in segment ? segment.included : []))

/** The contexts of the requests. One user in ten is in the list of a segment. */
export const users = Array.from({ length: 1_000 }, (_, i) => ({
  targetingKey: (i % 10 === 0 && members[i * 7]) || `7f3c9a1e-52d4-4b8a-9c06-${String(i * 7_919).padStart(12, '0')}`,
  email: `user-${i}@${['mail', `partner-${i % 500}`, 'post', `customer-${i % 20}`][i % 4]}.example`,
  tenant: `tenant-${(i * 104_729).toString(16).padStart(6, '0').slice(-6)}`,
  country: ['DE', 'US', 'FR', 'GB', 'US', 'IN', 'BR'][i % 7] as string,
  plan: ['free', 'free', 'pro', 'free', 'enterprise'][i % 5] as string,
  appVersion: `${4 + (i % 3)}.${i % 19}.${i % 5}`,
  orders: (i * 13) % 200,
}))

export type User = (typeof users)[number]

/** Returns the user of request number `index`. */
export function pickUser(index: number): User {
  return users[index % users.length] as User
}
