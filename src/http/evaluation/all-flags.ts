import type { IncomingHttpHeaders } from 'node:http'
import { fingerprint } from '../../base/hashing/fingerprint.ts'
import { nodeTime } from '../../base/node-time.ts'
import { yieldEvery } from '../../base/pauses/yield-every.ts'
import type { Scope } from '../../base/scope.ts'
import type { EvaluationRequest } from '../../counters/metering/enrollment.ts'
import { assessTrust } from '../../counters/metering/page-subjects.ts'
import type { EvaluationContext } from '../../evaluation/model/model.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { buildClientLabel } from '../access/sender.ts'
import { toEtag } from '../server/etag.ts'
import type { PollResult } from '../stream/note-clients.ts'
import { toPoll } from '../stream/note-clients.ts'
import type { Selection } from '../views/selection.ts'
import type { Audience } from './audience.ts'
import { getAudience } from './audience.ts'
import type { BulkEvaluation, BulkJob } from './bulk-evaluation.ts'
import type { ClientDeps, ClientRequest, ClientResponse, Continuation } from './client-route.ts'

/*
 * The steps of a response with many flags, which all protocols share. A protocol supplies its context, its format and
 * its headers.
 */

/** Parameters that all flags of a bulk evaluation share. */
export interface Bulk {
  readonly audience: Audience
  readonly context: EvaluationContext
  /** Wall clock. */
  readonly nowMs: number
  /** Identifies the client in the counters. */
  readonly userAgent: string | undefined
  readonly trust?: EvaluationRequest['trust']
  /** False for a selection, which may leave out prerequisites. */
  readonly isBulk: boolean
}

/** The request for a bulk evaluation. */
interface BulkAsked extends Pick<Bulk, 'context'> {
  readonly stale: boolean
  readonly token?: string | undefined
  /** undefined for all flags. */
  readonly selection?: Selection | undefined
}

type Respond = () => ClientResponse | Continuation

/** Responds once the scope's flags are compiled. With thousands of flags, the first request has to yield. */
export function whenCompiled(
  ruleset: Ruleset,
  { namespace, environment }: Scope,
  respond: Respond,
): ClientResponse | Continuation {
  const steps = ruleset.compileEnvironment(namespace, environment)
  if (!steps) return respond()
  // Start compiling here, because a worker never runs `Continuation` but will need the flags for its next request.
  const compiled = yieldEvery(steps)
  return () => compiled.then(respond)
}

/** Evaluates and counts the flags, and responds with their document. */
export function evaluateFlags(
  flags: BulkEvaluation,
  job: BulkJob,
  respond: (json: Buffer) => ClientResponse,
): ClientResponse | Continuation {
  const json = flags.evaluateAtOnce(job)
  return json ? respond(json) : async (work) => respond(await work.run(flags.evaluateInSteps(job, work)))
}

/** Records that a client has received its flags, or that they are unchanged. */
export function notePoll(request: ClientRequest, { clients }: ClientDeps, result: PollResult): void {
  const { scope, headers, address: ip, caller, params, body } = request
  const { namespace, environment } = scope
  const poll = toPoll({ namespace, environment, headers, ip, caller, asked: [params, body] }, result)
  if (poll) clients.polled(poll)
}

/** Prepares a bulk evaluation at the current time. Its ETag is computed without evaluating any flag. */
export function openBulk(
  { scope, caller, headers, address }: ClientRequest,
  catalog: ClientDeps['catalog'],
  { context, stale, selection, token }: BulkAsked,
): { readonly bulk: Bulk; readonly etag: string } {
  const nowMs = nodeTime.wallMs()
  const userAgent = buildClientLabel({ headers, caller })
  const trust = assessTrust(caller, address)
  const traits = { scope, root: catalog.root(), caller, stale, token, prefix: readForwardedPrefix(headers) }
  const audience = getAudience(traits, catalog.ruleset)
  const slice = audience.timeSlice(nowMs)
  const etag = toEtag(audience.digest + fingerprint(selection || slice ? [context, selection, slice] : context))
  return { bulk: { audience, context, nowMs, userAgent, trust, isBulk: selection === undefined }, etag }
}

/** Returns the path prefix that a proxy reports. The response is never cached, so forging it only hurts the sender. */
function readForwardedPrefix(headers: IncomingHttpHeaders): string {
  const prefix = headers['x-forwarded-prefix']
  return typeof prefix === 'string' && /^(?:\/[\w.~-]{1,64}){1,8}\/?$/.test(prefix) ? prefix.replace(/\/$/, '') : ''
}
