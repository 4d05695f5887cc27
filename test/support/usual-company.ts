/** The flags, segments, API keys and changes of a company of real size. The same sizes always give the same data. */

/** Sizes of a usual company. `algorithm` is the hash of its percentages, such as `launchdarkly`. */
export const usualSizes = {
  flags: 1_000,
  environments: 5,
  namespaces: 10,
  segments: 50,
  segmentUsers: 500,
  keys: 100,
  algorithm: '',
}

export type CompanySizes = typeof usualSizes
export type UsualCompany = ReturnType<typeof usualCompany>

const stages = ['production', 'staging', 'qa', 'development', 'demo']
const areas = ['checkout', 'search', 'billing', 'profile', 'catalog', 'shipping', 'reviews', 'mobile']
const countries = ['DE', 'AT', 'CH', 'FR', 'GB', 'US', 'CA', 'BR', 'IN', 'JP', 'AU', 'NL', 'SE', 'PL']

interface Settings {
  enabled: boolean
  rules?: object[]
  fallthrough?: object
}

/** Returns a company with the usual sizes, except for those in `sizes`. `flags` and `segments` fit `POST /import`. */
export function usualCompany(sizes: Partial<CompanySizes> = {}) {
  const size = { ...usualSizes, ...sizes }
  const random = seeded(1)
  const below = (count: number) => Math.floor(random() * count)
  const pick = <T>(items: readonly T[]) => cyclic(items, below(items.length))
  const hex = (digits: number) => list(digits, () => below(16).toString(16)).join('')
  const userId = () => `${hex(8)}-${hex(4)}-${hex(4)}-${hex(4)}-${hex(12)}`

  const namespaces = list(size.namespaces, (i) => `team-${i}`)
  const environments = list(size.environments, (i) => stages[i] ?? `preview-${i}`)
  // The first namespace holds about half of all flags and segments, as the oldest product of a company does.
  const namespaceOf = (i: number) => cyclic(namespaces, i % 2 === 0 ? 0 : i >> 1)

  const segments = list(size.segments, (i) => ({
    namespace: namespaceOf(i),
    key: `customers-${i}`,
    ...(i % 5 === 4
      ? { if: { attribute: 'email', op: 'endsWith', values: [`@customer-${i}.example`] } }
      : { included: list(size.segmentUsers, userId) }),
  }))
  const segmentsOf = Map.groupBy(segments, ({ namespace }) => namespace)

  function condition(namespace: string): object {
    const kind = below(4)
    const ownSegments = segmentsOf.get(namespace)
    if (kind === 0 && ownSegments) return { segment: pick(ownSegments).key }
    if (kind === 1) return { attribute: 'email', op: 'endsWith', values: [`@partner-${below(500)}.example`] }
    if (kind === 2) return { attribute: 'tenant', op: 'in', values: list(1 + below(8), () => `tenant-${hex(6)}`) }
    const inCountries = { attribute: 'country', op: 'in', values: [...new Set(list(3, () => pick(countries)))] }
    return { all: [inCountries, { attribute: 'plan', op: 'in', values: [pick(['free', 'pro', 'enterprise'])] }] }
  }

  const rules = (namespace: string, count: number) =>
    list(count, (i) => ({ id: `rule-${i}`, if: condition(namespace), serve: { variation: 'on' } }))

  function rollout(percent: number): object {
    const weights = [
      { variation: 'on', weight: percent * 100 },
      { variation: 'off', weight: 10_000 - percent * 100 },
    ]
    return { rollout: { weights, ...(size.algorithm && { algorithm: size.algorithm }) } }
  }

  /** Production and staging have rules. Other stages have a switch, and a preview sets one flag in fifty. */
  function settings(namespace: string, environment: string): Settings | undefined {
    if (environment === 'production') {
      const fallthrough = below(8) === 0 ? rollout(1 + below(99)) : { variation: pick(['on', 'off']) }
      return { enabled: true, rules: rules(namespace, below(4)), fallthrough }
    }
    if (environment === 'staging') return { enabled: true, rules: rules(namespace, below(2)) }
    if (stages.includes(environment)) return { enabled: below(2) === 0 }
    return below(50) === 0 ? { enabled: true } : undefined
  }

  const flags = list(size.flags, (i) => {
    const [namespace, area] = [namespaceOf(i), pick(areas)]
    const own: Record<string, Settings> = {}
    for (const environment of environments) {
      const value = settings(namespace, environment)
      if (value) own[environment] = value
    }
    return {
      namespace,
      key: `${area}-feature-${i}`,
      description: `Releases part ${i} of the ${area} pages. See ticket ${area.toUpperCase()}-${1_000 + below(9_000)}.`,
      tags: [area],
      owner: `${area}-team`,
      variations: { on: true, off: false },
      offVariation: 'off',
      enabled: false,
      fallthrough: { variation: 'on' },
      environments: own,
    }
  })

  /** All pairs of namespace and environment, production first. */
  const scopes = environments.flatMap((environment) => namespaces.map((namespace) => ({ namespace, environment })))

  /** Bodies for `POST /keys`. Key `i` evaluates in `scopes[i % scopes.length]`. */
  const keys = list(size.keys, (i) => {
    const { namespace, environment } = cyclic(scopes, i)
    return { name: `service-${i}`, role: 'evaluate', namespaces: [namespace], environments: [environment] }
  })

  /** Returns the request of change number `i`. Each one changes the rules of one flag in production. */
  function change(i: number, flag = cyclic(flags, i * 7919)) {
    const pilots = { attribute: 'tenant', op: 'in', values: [`pilot-${i}`] }
    const rule = { id: 'pilot', if: pilots, serve: { variation: 'on' } }
    const body = { rules: [rule, ...(flag.environments.production?.rules ?? [])] }
    return { method: 'PATCH', path: `/flags/${flag.key}?namespace=${flag.namespace}&environment=production`, body }
  }

  return { namespaces, environments, scopes, flags, segments, keys, change }
}

function list<T>(length: number, make: (index: number) => T): T[] {
  return Array.from({ length }, (_, i) => make(i))
}

function cyclic<T>(items: readonly T[], index: number): T {
  return items[index % items.length] as T
}

/** Returns a generator of numbers from 0 to 1 (linear congruential, 32 bits). */
function seeded(seed: number): () => number {
  let state = seed
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0
    return state / 2 ** 32
  }
}
