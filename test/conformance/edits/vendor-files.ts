/** A flag `f` with the variations `on` and `off`, as a team would have it before a migration. */
export interface Shape {
  /** A first rule that serves `on` to the plan `pro`. */
  readonly hasRule?: boolean
  /** The percentage of a rule for Germany. */
  readonly inGermany?: number | undefined
  /** The percentage for everyone else. Without it, they get `off`. */
  readonly others?: number | undefined
}

function flagd({ hasRule, inGermany, others }: Shape): object {
  const split = (on: number) => ({ fractional: Object.entries({ on, off: 100 - on }) })
  const branches = [
    ...(hasRule ? [{ '==': [{ var: 'plan' }, 'pro'] }, 'on'] : []),
    ...(inGermany === undefined ? [] : [{ in: [{ var: 'country' }, ['DE']] }, split(inGermany)]),
  ]
  const last = others === undefined ? 'off' : split(others)
  const targeting = branches.length > 0 ? { if: [...branches, last] } : last === 'off' ? {} : last
  return { flags: { f: { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'off', targeting } } }
}

function goff({ hasRule, inGermany, others }: Shape): object {
  const split = (on: number) => ({ percentage: { on, off: 100 - on } })
  const targeting = [
    ...(hasRule ? [{ query: 'plan eq "pro"', variation: 'on' }] : []),
    ...(inGermany === undefined ? [] : [{ query: 'country eq "DE"', ...split(inGermany) }]),
  ]
  const defaultRule = others === undefined ? { variation: 'off' } : split(others)
  return { f: { variations: { on: true, off: false }, targeting, defaultRule } }
}

function launchdarkly({ hasRule, inGermany, others }: Shape): object {
  const split = (on: number) => ({
    rollout: { variations: [on, 100 - on].map((share, variation) => ({ variation, weight: share * 1_000 })) },
  })
  const where = (attribute: string, value: string) => ({ clauses: [{ attribute, op: 'in', values: [value] }] })
  const rules = [
    ...(hasRule ? [{ ...where('plan', 'pro'), variation: 0 }] : []),
    ...(inGermany === undefined ? [] : [{ ...where('country', 'DE'), ...split(inGermany) }]),
  ]
  const fallthrough = others === undefined ? { variation: 1 } : split(others)
  const f = { key: 'f', on: true, salt: 'a1', variations: [true, false], offVariation: 1, rules, fallthrough }
  return { flags: { f }, segments: {} }
}

function unleash({ hasRule, inGermany, others }: Shape): object {
  const split = (on: number, stickiness: string) => ({
    name: 'flexibleRollout',
    parameters: { groupId: 'launch', rollout: String(on), stickiness },
  })
  const where = (contextName: string, value: string) => ({
    constraints: [{ contextName, operator: 'IN', values: [value] }],
  })
  const strategies = [
    ...(hasRule ? [{ name: 'default', ...where('plan', 'pro') }] : []),
    ...(inGermany === undefined ? [] : [{ ...split(inGermany, 'default'), ...where('country', 'DE') }]),
    ...(others === undefined ? [] : [split(others, hasRule ? 'userId' : 'default')]),
  ]
  return { version: 2, features: [{ name: 'f', enabled: true, ...(strategies.length > 0 && { strategies }) }] }
}

export const vendorFiles = { flagd, goff, launchdarkly, unleash }

export type Vendor = keyof typeof vendorFiles

export const vendors = Object.keys(vendorFiles) as readonly Vendor[]
