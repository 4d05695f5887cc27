import { hash } from 'node:crypto'
import { nodeTime } from '../../base/node-time.ts'
import type { Scope } from '../../base/scope.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { Caller } from '../access/authenticator.ts'
import { computeExpiryHour } from '../access/stream-tokens.ts'
import { createTimeSlicer } from './time-slice.ts'

/** Everything that a bulk response depends on, other than the user, the selection and the time. */
export interface AudienceTraits {
  readonly scope: Scope
  readonly root: string
  readonly caller: Caller | null
  /** True if the node is isolated. The body then reports it. */
  readonly stale: boolean
  /** Opens the event stream if the node requires keys. It changes each hour. */
  readonly token: string | undefined
  /** The path prefix of a reverse proxy, or ''. */
  readonly prefix: string
}

/** Requests with the same traits share this object until the next change. */
export interface Audience extends AudienceTraits {
  /** The ETag prefix. It is the same on all nodes, and unaffected by changes in other environments. */
  readonly digest: string
  readonly timeSlice: (nowMs: number) => string
}

/** Scopes cached per key. Requests for any others take a few microseconds longer. */
const audiencesMax = 16
/** By caller, or by ruleset at a node without keys. The newest comes first. */
const known = new WeakMap<object, readonly Audience[]>()

export function getAudience(traits: AudienceTraits, ruleset: Ruleset): Audience {
  const owner = traits.caller ?? ruleset
  const audiences = known.get(owner) ?? []
  for (const audience of audiences) if (isSame(audience, traits)) return audience
  const created = createAudience(traits, ruleset)
  known.set(owner, [created, ...audiences.filter(({ root }) => root === traits.root)].slice(0, audiencesMax))
  return created
}

function isSame(one: AudienceTraits, other: AudienceTraits): boolean {
  return (
    one.scope.namespace === other.scope.namespace &&
    one.scope.environment === other.scope.environment &&
    one.root === other.root &&
    one.stale === other.stale &&
    one.token === other.token &&
    one.prefix === other.prefix
  )
}

function createAudience(traits: AudienceTraits, ruleset: Ruleset): Audience {
  const { scope, caller, stale, token, prefix } = traits
  const { namespace, environment } = scope
  const view = [caller?.namespaces, caller?.environments, caller?.browser === true]
  // The ETag changes before the token expires, so that clients pick up a fresh stream URL.
  const streamUntil = token && [computeExpiryHour(nodeTime.wallMs()), caller?.id]
  const state = [ruleset.version(namespace, environment), namespace, environment, stale, streamUntil, view, prefix]
  const digest = hash('sha256', JSON.stringify(state), 'base64url').slice(0, 10)
  return { ...traits, digest, timeSlice: createTimeSlicer(ruleset, namespace, environment) }
}
