import type { IncomingHttpHeaders } from 'node:http'
import { hash } from '../../base/hashing/node-crypto.ts'
import { nodeTime } from '../../base/node-time.ts'
import { yieldEvery } from '../../base/pauses/yield-every.ts'
import type { Scope } from '../../base/scope.ts'
import type { EvaluationRequest } from '../../counters/metering/enrollment.ts'
import { trustIn } from '../../counters/metering/page-subjects.ts'
import type { EvaluationContext } from '../../evaluation/model/model.ts'
import { canonicalJson } from '../../evaluation/model/values/canonical-json.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { Caller } from '../access/authenticator.ts'
import { clientLabel } from '../access/sender.ts'
import { lastHour } from '../access/stream-tokens.ts'
import { etagOf } from '../server/etag.ts'
import type { PollResult } from '../stream/note-clients.ts'
import { pollOf } from '../stream/note-clients.ts'
import type { Selection } from '../views/selection.ts'
import type { BulkEvaluation, BulkJob } from './bulk-evaluation.ts'
import type { ClientDeps, ClientRequest, ClientResponse, Later } from './client-route.ts'
import { timeSlice } from './time-slice.ts'

/*
 * The steps of a response with many flags, which all protocols share. A protocol supplies its context, its format and
 * its headers.
 */

/** Parameters that all flags of a bulk evaluation share. */
export interface Bulk {
  readonly scope: Scope
  readonly context: EvaluationContext
  /** Wall clock. */
  readonly nowMs: number
  readonly root: string
  /** True if the node is isolated. The body then reports it. */
  readonly stale: boolean
  /** Opens the event stream if the node requires keys. */
  readonly token?: string | undefined
  /** Identifies the client in the counters. */
  readonly userAgent: string | undefined
  readonly trust?: EvaluationRequest['trust']
  /** False for a selection, which can lack flags that others depend on. */
  readonly isBulk: boolean
  /** The path prefix of a reverse proxy, or ''. */
  readonly prefix: string
  /** undefined for all flags. */
  readonly selection?: Selection | undefined
}

/** The request for a bulk evaluation. */
type BulkAsked = Pick<Bulk, 'context' | 'stale' | 'selection' | 'token'>

type Respond = () => ClientResponse | Later

/** Responds when the flags of the scope are compiled. The first request for thousands of them needs pauses. */
export function whenCompiled(
  ruleset: Ruleset,
  { namespace, environment }: Scope,
  respond: Respond,
): ClientResponse | Later {
  const steps = ruleset.compileIn(namespace, environment)
  if (!steps) return respond()
  // It starts here, because a worker never runs `Later`, and needs the flags for the next request.
  const compiled = yieldEvery(steps)
  return () => compiled.then(respond)
}

/** Evaluates and counts the flags, and responds with their document. */
export function evaluateFlags(
  flags: BulkEvaluation,
  job: BulkJob,
  respond: (json: Buffer) => ClientResponse,
): ClientResponse | Later {
  const json = flags.evaluateAtOnce(job)
  return json ? respond(json) : async (work) => respond(await work.run(flags.evaluateInSteps(job, work)))
}

/** Records that a client has received its flags, or that they are unchanged. */
export function notePoll(request: ClientRequest, { clients }: ClientDeps, result: PollResult): void {
  const { scope, headers, address: ip, caller, params, body } = request
  const { namespace, environment } = scope
  const poll = pollOf({ namespace, environment, headers, ip, caller, asked: [params, body] }, result)
  if (poll) clients.polled(poll)
}

/** Prepares a bulk evaluation for the current time, with its entity tag. */
export function openBulk(
  { scope, caller, headers, address }: ClientRequest,
  catalog: ClientDeps['catalog'],
  { context, stale, selection, token }: BulkAsked,
): { readonly bulk: Bulk; readonly etag: string } {
  const nowMs = nodeTime.wallMs()
  const userAgent = clientLabel({ headers, caller })
  const trust = trustIn(caller, address)
  const prefix = prefixIn(headers)
  const root = catalog.root()
  const isBulk = selection === undefined
  const bulk = { scope, context, nowMs, root, stale, token, userAgent, trust, isBulk, prefix, selection }
  const { ruleset } = catalog
  const state = `${ruleset.version(scope.namespace, scope.environment)} ${timeSlice(ruleset, scope.namespace, scope.environment, nowMs)}`
  return { bulk, etag: bulkEtag(bulk, state, caller) }
}

/**
 * Returns the prefix that a proxy reports. A forged one affects only its sender, because no cache stores the response.
 */
function prefixIn(headers: IncomingHttpHeaders): string {
  const prefix = headers['x-forwarded-prefix']
  return typeof prefix === 'string' && /^(?:\/[\w.~-]{1,64}){1,8}\/?$/.test(prefix) ? prefix.replace(/\/$/, '') : ''
}

/**
 * Returns a hash of everything that the results in the response depend on. It is therefore equal on all nodes and needs
 * no evaluation. `state` identifies the environment, and the period in which no schedule changes it. If the node
 * requires keys, the tag also changes before the token in the stream URL expires, so that clients receive a new URL.
 */
function bulkEtag(bulk: Bulk, state: string, caller: Caller | null): string {
  const { scope, context, nowMs, stale, token, prefix, selection } = bulk
  // A token ends with its key.
  const streamUntil = token === undefined ? null : [lastHour(nowMs), caller?.id]
  const view = [caller?.namespaces, caller?.environments, ...(caller?.browser ? ['page'] : [])]
  const asked = [state, scope.namespace, scope.environment, stale, streamUntil, view, prefix]
  const rest = JSON.stringify(selection ? [...asked, selection] : asked)
  return etagOf(hash('sha256', rest + canonicalJson(context), 'base64url').slice(0, 22))
}
