import fc from 'fast-check'

/** The body of `POST /keys`, without the name. */
export interface Rights {
  readonly role: 'evaluate' | 'read' | 'write' | 'admin'
  readonly namespaces?: readonly string[]
  readonly environments?: readonly string[]
  readonly browser?: true
  readonly reviewed?: true
}

/** The API keys of every company. The name of a key is `author-` and its name here. */
export const keyRights = {
  owner: { role: 'admin' },
  writer: { role: 'write' },
  pipeline: { role: 'write', reviewed: true },
  reader: { role: 'read' },
  service: { role: 'evaluate' },
  page: { role: 'evaluate', browser: true },
  team: { role: 'admin', namespaces: ['shop'] },
  tester: { role: 'admin', environments: ['staging'] },
  developer: { role: 'admin', namespaces: ['shop'], environments: ['default'] },
  releaser: { role: 'write', environments: ['staging', 'production'] },
} as const satisfies Record<string, Rights>

/** People who sign in, with the role `write`. */
export const people = ['ada', 'bob'] as const

export type Caller = keyof typeof keyRights | (typeof people)[number]

export const restrictedCallers = ['team', 'tester', 'developer', 'releaser'] as const satisfies readonly Caller[]

export function rightsOf(caller: Caller): Rights {
  return (keyRights as Partial<Record<Caller, Rights>>)[caller] ?? { role: 'write' }
}

export function authorName(caller: Caller): string {
  return `author-${caller}`
}

/** Mostly callers that may write, because a rejected step tests little. */
export const caller: fc.Arbitrary<Caller> = fc.oneof(
  { weight: 10, arbitrary: fc.constantFrom<Caller>('owner', 'owner', 'pipeline', 'pipeline', 'writer', 'ada') },
  { weight: 3, arbitrary: fc.constantFrom<Caller>(...restrictedCallers) },
  { weight: 1, arbitrary: fc.constantFrom(...(Object.keys(keyRights) as Caller[])) },
)

/** Mostly callers that manage keys and policies. */
export const administrator: fc.Arbitrary<Caller> = fc.oneof(
  { weight: 2, arbitrary: fc.constant<Caller>('owner') },
  { weight: 1, arbitrary: caller },
)
