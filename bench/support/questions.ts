import type { Question } from './wrk.ts'

/** The ways to evaluate over HTTP. */
export type Route = 'get' | 'single' | 'native' | 'bulk5' | 'bulk350'

/** Subjects of the requests, in turn. */
const subjects = Array.from({ length: 1_000 }, (_, i) => ({
  targetingKey: `user-${i}`,
  country: ['FR', 'DE', 'US', 'IT'][i % 4] as string,
  plan: i % 3 === 0 ? 'pro' : 'free',
  age: 15 + (i % 50),
}))

/**
 * Returns flags with two rules and a rollout each. A node evaluates equal rules of several flags once per request. So
 * that it has the work of real flags, each flag compares with values of its own, which no subject has.
 */
function flags(count: number): object[] {
  return Array.from({ length: count }, (_, i) => {
    const own = `flag-${i}`
    const french = { attribute: 'country', op: 'in', values: ['FR', 'IT', own] }
    const paying = { attribute: 'plan', op: 'in', values: ['pro', own] }
    const young = { attribute: 'age', op: 'lt', values: [18 - own.length / 100] }
    const rules = [
      { if: { all: [french, paying] }, serve: { variation: 'on' } },
      { if: young, serve: { variation: 'off' } },
    ]
    return { key: `flag-${i}`, rules, rolloutPercentage: 50 }
  })
}

/** Flags by namespace. */
export const flagsAsked = {
  default: flags(1_000),
  five: flags(5),
  wide: flags(350),
} as const

function ofrep(path: string): Question {
  return { method: 'POST', requests: subjects.map((context) => ({ path, body: JSON.stringify({ context }) })) }
}

const ofrepPaths = {
  single: '/ofrep/v1/evaluate/flags/flag-500',
  bulk5: '/ofrep/v1/evaluate/flags?namespace=five',
  bulk350: '/ofrep/v1/evaluate/flags?namespace=wide',
} as const

export const questions: Readonly<Record<Route, Question>> = {
  get: {
    method: 'GET',
    requests: subjects.map(({ targetingKey, country, plan, age }) => ({
      path: `/api/v1/flags/flag-500/evaluate?user_id=${targetingKey}&country=${country}&plan=${plan}&age=${age}`,
    })),
  },
  single: ofrep(ofrepPaths.single),
  native: {
    method: 'POST',
    requests: subjects.map((context) => ({
      path: '/api/v1/evaluate',
      body: JSON.stringify({ flagKey: 'flag-500', context }),
    })),
  },
  bulk5: ofrep(ofrepPaths.bulk5),
  bulk350: ofrep(ofrepPaths.bulk350),
}

export const routes = Object.keys(questions) as Route[]
