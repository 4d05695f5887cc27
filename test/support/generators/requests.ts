import fc from 'fast-check'
import { administrator, type Caller, caller } from './callers.ts'
import { keyPattern } from './companies.ts'
import { type Definition, descriptionPatch, flag, segment, settingsPatch, unleashDocument } from './definitions.ts'
import {
  defined,
  environment,
  flagKey,
  flagKeys,
  forgedLine,
  laterTime,
  namespace,
  newFlagKey,
  otherEnvironment,
  percentage,
  removedUser,
  segmentKey,
  segmentKeys,
  sometimes,
  someUsers,
  text,
} from './names.ts'
import type { Effect, Generators, Request } from './steps.ts'

/** What all steps draw. */
export const common = { caller, namespace, reason: sometimes(text) }
export const administrative = { ...common, caller: administrator }
export type Common = { readonly caller: Caller; readonly namespace: string; readonly reason?: string | undefined }

/** Selects one of the last versions, proposals or keys. 0 is the newest. */
export const age = fc.nat({ max: 3 })
export const algorithm = fc.constantFrom('launchdarkly', 'unleash', 'flags')
export const pattern = fc.constantFrom(keyPattern, keyPattern, `^a\u001b\\[2J\n${forgedLine}$`)
/** Nothing listens on the discard port of this machine. */
export const hookUrl = 'http://127.0.0.1:9/hook'

/** A document with some flags, or with all flags and segments. */
export const document: fc.Arbitrary<{ readonly flags: readonly Definition[]; readonly segments?: readonly object[] }> =
  fc.oneof(
    fc
      .uniqueArray(flagKey, { minLength: 1, maxLength: 2 })
      .chain((keys) => fc.record({ flags: fc.tuple(...keys.map(flag)) })),
    fc.record({ flags: fc.tuple(...flagKeys.slice(0, -1).map(flag)), segments: fc.tuple(...segmentKeys.map(segment)) }),
  )

/** Returns the effect of importing a document. */
export function importEffect(
  namespace: string,
  { flags, segments }: { readonly flags: readonly Definition[]; readonly segments?: readonly object[] },
  replaces: boolean,
): Effect {
  const result = { definitions: flags }
  if (replaces) return { namespace, result }
  return {
    namespace,
    result,
    flags: flags.map(({ key }) => key),
    segments: segments ? segmentKeys : [],
    keepsFlags: true,
  }
}

/** Returns whether a definition or patch says `enabled: true` anywhere. */
function asksForOn(body: unknown): boolean {
  return JSON.stringify(body).includes('"enabled":true')
}

type Details = Pick<Request, 'query' | 'body' | 'effect'>

/** Returns a request in a namespace, with a reason. */
function write({ caller, namespace, reason }: Common, line: string, { query, ...details }: Details = {}): Request {
  return send(caller, line, { ...details, query: defined({ namespace, reason, ...query }) })
}

function send(caller: Caller, line: string, details: Details = {}): Request {
  const [method, path] = line.split(' ') as [Request['method'], string]
  return defined({ caller, method, path, ...details })
}

/** Returns a generator that draws the properties of `shape` and builds steps from them. */
export function steps<Drawn, Built>(
  shape: { [Name in keyof Drawn]: fc.Arbitrary<Drawn[Name]> },
  build: (drawn: Drawn) => Built | readonly Built[],
): fc.Arbitrary<readonly Built[]> {
  return fc.record(shape).map((drawn) => [build(drawn as Drawn)].flat() as Built[])
}

const keyAndPatch = flagKey.chain((key) => fc.record({ key: fc.constant(key), patch: settingsPatch(key) }))
const patching = { ...common, environment, change: keyAndPatch }

function patchEffect(drawn: Common & { readonly environment: string }, key: string, patch: object): Effect {
  const { namespace, environment } = drawn
  const { enabled, switchSchedule } = patch as { readonly enabled?: boolean; readonly switchSchedule?: unknown }
  const turnsOff = enabled === false && switchSchedule === undefined
  return {
    namespace,
    environment,
    flags: [key],
    settings: Object.keys(patch),
    turnsOff,
    turnsOn: enabled === true,
    result: { isOn: switchSchedule === undefined ? enabled : undefined },
  }
}

/** Returns the steps that protect production and propose a change. Sometimes, an emergency then makes the change. */
export const proposal: fc.Arbitrary<readonly Request[]> = steps(
  { change: keyAndPatch, isOvertaken: fc.constantFrom(false, false, true), reason: text },
  ({ change: { key, patch: settings }, isOvertaken, reason }) => {
    // Changes to a flag that stays off need no approval. Earlier releases cancel the schedule even if it is not named.
    const patch = { switchSchedule: null, ...settings, enabled: true }
    const place = { namespace: 'shop', environment: 'production', reason }
    const change = (caller: Caller, option: string) =>
      write({ caller, ...place }, `PATCH /flags/${key}`, {
        query: { environment: 'production', [option]: 'true' },
        body: patch,
        effect: patchEffect({ caller, ...place }, key, patch),
      })
    return [
      write({ caller: 'owner', ...place }, 'PUT /protections/production', { body: { approvals: 1 } }),
      change('ada', 'propose'),
      ...(isOvertaken ? [change('owner', 'emergency')] : []),
    ]
  },
)
export const decider = fc.oneof(fc.constant<Caller>('bob'), administrator)
/** A proposal can contain any change of its namespace. */
export const proposalEffect: Effect = { turnsOn: true }

/** Ends the steps of a proposal, because the protection would reject most later steps. */
export const unprotect = write({ caller: 'owner', namespace: 'shop' }, 'DELETE /protections/production')

function deciding(line: string, details: Details = {}) {
  return steps({ proposal, caller: decider }, (drawn) => [
    ...drawn.proposal,
    send(drawn.caller, line.replace('ID', '{{proposal:0}}'), details),
    unprotect,
  ])
}

const restriction = fc.record({
  namespaces: sometimes(namespace.map((name) => [name])),
  environments: sometimes(environment.map((name) => [name])),
})
const addHook = send('owner', 'POST /hooks', { body: { url: hookUrl, events: ['flag.changed'] } })
const grant = { claim: 'groups', value: 'guests', role: 'read' }
/** A generated key, which no caller uses. */
export const addKey = send('owner', 'POST /keys', { body: { name: 'temporary', role: 'read' } })

const flagRequests: Generators = {
  'POST /flags': steps({ ...common, body: newFlagKey.chain(flag) }, ({ body, ...drawn }) =>
    write(drawn, 'POST /flags', { body, effect: { namespace: drawn.namespace, flags: [body.key] } }),
  ),
  'PUT /flags/{key}': fc.oneof(
    steps({ ...common, body: flagKey.chain(flag) }, ({ body, ...drawn }) => {
      const effect = { namespace: drawn.namespace, flags: [body.key], turnsOn: asksForOn(body) }
      return write(drawn, `PUT /flags/${body.key}`, { body, effect })
    }),
    steps(patching, ({ change: { key, patch }, ...drawn }) => {
      const { namespace, environment } = drawn
      const effect = { namespace, environment, flags: [key], turnsOn: asksForOn(patch) }
      return write(drawn, `PUT /flags/${key}`, { query: { environment }, body: patch, effect })
    }),
  ),
  'PATCH /flags/{key}': fc.oneof(
    {
      weight: 3,
      arbitrary: steps(patching, ({ change: { key, patch }, ...drawn }) => {
        const query = { environment: drawn.environment }
        return write(drawn, `PATCH /flags/${key}`, { query, body: patch, effect: patchEffect(drawn, key, patch) })
      }),
    },
    steps({ ...common, key: flagKey, environment }, ({ key, ...drawn }) => {
      const [query, body] = [{ environment: drawn.environment, hold: 'true' }, { enabled: false }]
      return write(drawn, `PATCH /flags/${key}`, {
        query,
        body,
        effect: { ...patchEffect(drawn, key, body), holds: true },
      })
    }),
    steps({ ...common, key: flagKey, body: descriptionPatch }, ({ key, body, ...drawn }) =>
      write(drawn, `PATCH /flags/${key}`, { body }),
    ),
  ),
  'DELETE /flags/{key}': steps({ ...common, key: flagKey }, ({ key, ...drawn }) =>
    write(drawn, `DELETE /flags/${key}`, { effect: { namespace: drawn.namespace, flags: [key] } }),
  ),
  'PATCH /flags': fc.oneof(
    steps({ ...patching, other: keyAndPatch }, ({ change, other, ...drawn }) => {
      const body = { [change.key]: change.patch, [other.key]: other.patch }
      const { namespace, environment } = drawn
      const effect = { namespace, environment, flags: Object.keys(body), turnsOn: asksForOn(body) }
      return write(drawn, 'PATCH /flags', { query: { environment }, body, effect })
    }),
    steps({ ...common, from: environment, to: environment, key: sometimes(flagKey) }, ({ from, to, key, ...drawn }) => {
      const effect = defined({ namespace: drawn.namespace, environment: to, flags: key ? [key] : undefined })
      return write(drawn, 'PATCH /flags', { query: { from, environment: to }, body: key ? { [key]: {} } : {}, effect })
    }),
  ),
  'POST /flags/{key}/rollout': steps(
    {
      ...common,
      key: flagKey,
      environment,
      percentage,
      more: fc.oneof(
        fc.constantFrom<object>(
          {},
          { bucketBy: 'company' },
          { keepExisting: 'assigned' },
          { keepExisting: 'signedUp' },
        ),
        fc.constantFrom('flagd', 'goff', 'launchdarkly', 'unleash').map((algorithm) => ({ algorithm })),
        laterTime.map((at) => ({ at })),
      ),
    },
    ({ key, environment, percentage, more, ...drawn }) => {
      const effect = { namespace: drawn.namespace, environment, flags: [key], settings: ['fallthrough', 'rules'] }
      return write(drawn, `POST /flags/${key}/rollout`, { body: { percentage, environment, ...more }, effect })
    },
  ),
  'POST /import': fc.oneof(
    {
      weight: 3,
      arbitrary: steps(
        {
          ...common,
          body: document,
          mode: sometimes(fc.constant('replace')),
          keepUnset: sometimes(fc.constant('true')),
          turnOn: sometimes(fc.constant('true')),
        },
        ({ body, mode, keepUnset, turnOn, ...drawn }) => {
          const effect = { ...importEffect(drawn.namespace, body, mode === 'replace'), turnsOn: turnOn !== undefined }
          return write(drawn, 'POST /import', { query: { mode, keepUnset, turnOn }, body, effect })
        },
      ),
    },
    steps({ ...common, body: unleashDocument('wallet') }, ({ body, ...drawn }) =>
      write(drawn, 'POST /import', { body, effect: { namespace: drawn.namespace, flags: ['wallet'] } }),
    ),
  ),
  'POST /flags/{key}/rename': steps({ ...common, key: flagKey, to: newFlagKey }, ({ key, to, ...drawn }) =>
    write(drawn, `POST /flags/${key}/rename`, {
      body: { to },
      effect: { namespace: drawn.namespace, flags: [], creates: to },
    }),
  ),
  'POST /users/remove': steps({ ...common, id: removedUser }, ({ id, ...drawn }) =>
    write(drawn, 'POST /users/remove', { body: { id }, effect: { namespace: drawn.namespace, users: [id] } }),
  ),
  'POST /undo': steps({ ...common, age }, ({ age, ...drawn }) => {
    const { namespace } = drawn
    return write(drawn, 'POST /undo', { body: { version: `{{write:${namespace}:${age}}}` }, effect: { namespace } })
  }),
  'PUT /environments/{environment}': steps({ ...common, environment: otherEnvironment }, ({ environment, ...drawn }) =>
    write(drawn, `PUT /environments/${environment}`, { effect: { namespace: drawn.namespace, environment } }),
  ),
  'DELETE /environments/{environment}': steps({ ...common, environment }, ({ environment, ...drawn }) =>
    write(drawn, `DELETE /environments/${environment}`, { effect: { namespace: drawn.namespace, environment } }),
  ),
}

function historyRequests(kind: 'flags' | 'segments', keys: fc.Arbitrary<string>): Generators {
  const shape = { ...common, key: keys, age }
  const versionOf = (drawn: Common & { readonly key: string; readonly age: number }) =>
    `{{version:${drawn.namespace}:${kind}:${drawn.key}:${drawn.age}}}`
  return {
    [`POST /${kind}/{key}/rollback`]: steps(shape, (drawn) =>
      write(drawn, `POST /${kind}/${drawn.key}/rollback`, {
        body: { version: versionOf(drawn) },
        effect: { namespace: drawn.namespace, [kind]: [drawn.key] },
      }),
    ),
    [`POST /${kind}/{key}/history/{version}/reason`]: steps({ ...shape, added: text }, (drawn) =>
      write(drawn, `POST /${kind}/${drawn.key}/history/${versionOf(drawn)}/reason`, { body: { reason: drawn.added } }),
    ),
  }
}

const inSegment = ({ namespace }: Common, key: string): Effect => ({ namespace, segments: [key] })

const segmentRequests: Generators = {
  'POST /segments': steps({ ...common, body: fc.oneof(segmentKey, fc.constant('partners')).chain(segment) }, (drawn) =>
    write(drawn, 'POST /segments', { body: drawn.body }),
  ),
  'PUT /segments/{key}': steps({ ...common, body: segmentKey.chain(segment) }, ({ body, ...drawn }) =>
    write(drawn, `PUT /segments/${body.key}`, { body, effect: inSegment(drawn, body.key) }),
  ),
  'PATCH /segments/{key}': steps({ ...common, key: segmentKey, excluded: someUsers }, ({ key, excluded, ...drawn }) =>
    write(drawn, `PATCH /segments/${key}`, { body: { excluded }, effect: inSegment(drawn, key) }),
  ),
  // Only a segment without dependents can be deleted.
  'DELETE /segments/{key}': steps({ ...common, key: segmentKey }, (drawn) =>
    write(drawn, `DELETE /segments/${drawn.key}`),
  ),
  'POST /segments/{key}/users': steps(
    { ...common, key: segmentKey, add: someUsers, remove: someUsers },
    ({ key, add, remove, ...drawn }) => {
      const effect = { ...inSegment(drawn, key), users: [...add, ...remove] }
      return write(drawn, `POST /segments/${key}/users`, { body: { add, remove }, effect })
    },
  ),
}

const inOverride = { ...common, key: segmentKey, environment: otherEnvironment, add: someUsers }
type InOverride = Common & { readonly key: string; readonly environment: string; readonly add: readonly string[] }

function editOverride({ key, environment, add, ...drawn }: InOverride): Request {
  const effect = { ...inSegment(drawn, key), environment, users: add }
  return write(drawn, `POST /segments/${key}/users`, { query: { environment }, body: { add }, effect })
}

/** Creates an override, and then replaces, discards or promotes it. */
export const overrideRequests: Generators = {
  'POST /segments/{key}/promote': fc.oneof(
    steps({ ...inOverride, to: sometimes(otherEnvironment) }, ({ to, ...drawn }) => [
      editOverride(drawn),
      write(drawn, `POST /segments/${drawn.key}/promote`, {
        query: defined({ environment: drawn.environment, to }),
        effect: defined({ ...inSegment(drawn, drawn.key), environment: to }),
      }),
    ]),
    steps(
      { ...inOverride, body: segmentKey.chain(segment), method: fc.constantFrom('PUT', 'PUT', 'DELETE') },
      ({ body, method, ...drawn }) => [
        editOverride({ ...drawn, key: body.key }),
        write(drawn, `${method} /segments/${body.key}`, {
          query: { environment: drawn.environment },
          body: method === 'PUT' ? body : undefined,
          effect: { ...inSegment(drawn, body.key), environment: drawn.environment },
        }),
      ],
    ),
  ),
}

const inEnvironment = { ...administrative, environment }

const policyRequests: Generators = {
  'PUT /protections/{environment}': steps(inEnvironment, (drawn) =>
    write(drawn, `PUT /protections/${drawn.environment}`, { body: { approvals: 1 } }),
  ),
  'DELETE /protections/{environment}': steps(administrative, (drawn) => write(drawn, 'DELETE /protections/production')),
  'PUT /freezes/{environment}': steps({ ...inEnvironment, until: laterTime }, (drawn) =>
    write(drawn, `PUT /freezes/${drawn.environment}`, { body: { until: drawn.until } }),
  ),
  'DELETE /freezes/{environment}': steps(inEnvironment, (drawn) =>
    write(drawn, `DELETE /freezes/${drawn.environment}`),
  ),
  'PUT /default-algorithms/{namespace}': steps({ ...administrative, algorithm }, ({ caller, namespace, algorithm }) =>
    send(caller, `PUT /default-algorithms/${namespace}`, { body: { algorithm } }),
  ),
  'PUT /key-patterns/{namespace}': steps({ ...administrative, pattern }, ({ caller, namespace, pattern }) =>
    send(caller, `PUT /key-patterns/${namespace}`, { body: { pattern } }),
  ),
  'DELETE /key-patterns/{namespace}': steps(administrative, ({ caller, namespace }) =>
    send(caller, `DELETE /key-patterns/${namespace}`),
  ),
  'POST /proposals/{id}/approve': deciding('POST /proposals/ID/approve', { body: {}, effect: proposalEffect }),
  'POST /proposals/{id}/decline': deciding('POST /proposals/ID/decline', { body: {} }),
  'POST /proposals/{id}/apply': deciding('POST /proposals/ID/apply', {
    query: { emergency: 'true', reason: 'incident' },
    effect: proposalEffect,
  }),
  'DELETE /proposals/{id}': deciding('DELETE /proposals/ID'),
}

const accessRequests: Generators = {
  'POST /keys': steps({ caller, name: text, restriction }, ({ caller, name, restriction }) =>
    send(caller, 'POST /keys', { body: defined({ name, role: 'read', ...restriction }) }),
  ),
  'DELETE /keys/{id}': steps({ caller }, ({ caller }) => [addKey, send(caller, 'DELETE /keys/{{key}}')]),
  // The alert has the caller of its key, because it may do no more than that caller.
  'POST /alerts/{secret}': steps(
    {
      caller: fc.constantFrom<Caller>('owner', 'owner', 'team', 'tester', 'developer'),
      namespace,
      environment,
      key: flagKey,
      action: fc.constantFrom('off', 'off', 'back'),
      name: fc.constantFrom('monitor', 'left\u202eright'),
      title: text,
    },
    ({ caller, namespace, environment, key, action, name, title }) => {
      const scope = { namespaces: [namespace], environments: [environment] }
      const isOff = action === 'off'
      return [
        send(caller, 'POST /keys', {
          body: { name, role: 'alert', alert: { flag: key, action }, ...scope },
        }),
        send(caller, 'POST /alerts/{{secret}}', {
          body: { status: 'firing', title },
          effect: { namespace, environment, flags: [key], turnsOff: isOff, holds: isOff, holdsPercentages: !isOff },
        }),
      ]
    },
  ),
  'POST /init': steps(administrative, ({ caller }) =>
    send(caller, 'POST /init', { body: { environments: ['staging', 'production', 'canary'] } }),
  ),
  'POST /grants': steps(administrative, ({ caller }) => send(caller, 'POST /grants', { body: grant })),
  'DELETE /grants/{id}': steps(administrative, ({ caller }) => [
    send('owner', 'POST /grants', { body: grant }),
    send(caller, 'DELETE /grants/{{grant}}'),
  ]),
  'DELETE /sessions/{who}': steps(administrative, ({ caller }) => send(caller, 'DELETE /sessions/guest')),
  'POST /hooks': steps(administrative, ({ caller }) => ({ ...addHook, caller })),
  'DELETE /hooks/{id}': steps(administrative, ({ caller }) => [addHook, send(caller, 'DELETE /hooks/{{hook}}')]),
  'POST /hooks/{id}/test': steps(administrative, ({ caller }) => [addHook, send(caller, 'POST /hooks/{{hook}}/test')]),
  'POST /hooks/{id}/deliveries/{message}/again': steps(administrative, ({ caller }) =>
    send(caller, 'POST /hooks/{{hook}}/deliveries/none/again'),
  ),
  'POST /restore': steps(administrative, ({ caller }) => send(caller, 'POST /restore')),
  'DELETE /mesh/members/{id}': steps(administrative, ({ caller }) => send(caller, 'DELETE /mesh/members/none')),
}

/** Generators of the requests that change flags and segments, by their operation in `/openapi.json`. */
export const rulesetRequests: Generators = {
  ...flagRequests,
  ...segmentRequests,
  ...overrideRequests,
  ...historyRequests('flags', flagKey),
  ...historyRequests('segments', segmentKey),
}

/** Generators of all requests that write. */
export const requests: Generators = { ...rulesetRequests, ...policyRequests, ...accessRequests }
