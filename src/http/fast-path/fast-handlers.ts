import type { Caller } from '../access/callers.ts'
import { rulesetFor } from '../access/ruleset-for.ts'
import { bulkEvaluation, whenCompiled } from '../evaluation/bulk-evaluation.ts'
import { compressForApps } from '../evaluation/compress-for-apps.ts'
import {
  evaluationHeaders,
  type FlagResponseDeps,
  handleGet,
  handleOfrep,
  handlePost,
  ofrepWarnings,
} from '../evaluation/flag-responses.ts'
import { nativeRequest } from '../evaluation/native-evaluation.ts'
import { bulkResponse, eventIn, openBulk } from '../evaluation/ofrep-bulk.ts'
import { ofrepContext } from '../evaluation/ofrep-responses.ts'
import type { EvaluationMeter } from '../metering/evaluation-meter.ts'
import { single } from '../query.ts'
import type { PageHeaders } from '../server/allow-browsers.ts'
import type { ConnectedClients } from '../stream/clients.ts'
import { pollOf } from '../stream/poll.ts'
import { returnBuffer } from '../transport/body-buffers.ts'
import { selectionOf } from '../views/selection.ts'
import { knows } from '../writes/writing.ts'
import { type FastHandler, type FastResponse, hasOnlyScope, type UsualRequest } from './fast-router.ts'

/*
 * Fast handlers for evaluations. They call the same functions as the handlers of the routes. They return undefined for
 * a request that must wait or pause, and throw for a malformed one. The handler of the route then answers.
 */

export interface OfrepFastDeps extends FlagResponseDeps {
  readonly headersForPages: PageHeaders
}

export interface BulkFastDeps extends OfrepFastDeps {
  readonly meter: FlagResponseDeps['meter'] & Pick<EvaluationMeter, 'countAll'>
  readonly clients: Pick<ConnectedClients, 'answer' | 'polled'>
  /** Returns the result of `peerAgreement`. */
  readonly peerHeaders: () => Readonly<Record<string, string>>
  /**
   * Returns the token for the URL of the event stream, where clients cannot send a key. undefined if the node is open.
   */
  readonly streamToken: (caller: Caller | null) => string | undefined
}

/** Answers `GET /flags/:key/evaluate`. */
export function usualGet(deps: FlagResponseDeps): FastHandler {
  return (usual) => handleGet(deps, usual, usual.key, usual.query)
}

/** Answers `POST /evaluate`. */
export function usualPost(deps: FlagResponseDeps): FastHandler {
  return (usual) => (hasOnlyScope(usual.query) ? handlePost(deps, usual, nativeRequest(usual.body)) : undefined)
}

/** Answers OFREP evaluations of one flag. */
export function usualOfrep(deps: OfrepFastDeps): FastHandler {
  return (usual) => {
    const response = handleOfrep(deps, usual, usual)
    Object.assign(response.headers, deps.headersForPages(usual.headers.origin))
    return response
  }
}

/** Answers OFREP evaluations of many flags. */
export function usualOfrepBulk(deps: BulkFastDeps): FastHandler {
  const { catalog, clients, meter } = deps
  return (usual) => {
    const startedMs = performance.now()
    const { scope, caller, query, body, stale } = usual
    const flagConfigEtag = single(query, 'flagConfigEtag')
    const [root, question] = eventIn(flagConfigEtag)
    if (root !== '' && root !== catalog.root()) return undefined
    // The route waits until the flags are compiled. A worker compiles its own copy meanwhile.
    if (whenCompiled(catalog.ruleset, scope)) return undefined
    const selection = selectionOf(query)
    // A poll without a change needs no flags.
    const flagsOf = () => bulkEvaluation(rulesetFor(catalog.ruleset, caller), scope, selection)
    const selected = selection && flagsOf()
    // The route warns of a selection without flags.
    if (selected?.flags.length === 0) return undefined
    const context = ofrepContext(body)
    const { bulk, etag } = openBulk(deps, usual, { context, stale, selection })
    const json = knows(usual, etag) ? null : bulkResponse(selected ?? flagsOf(), bulk, meter)
    if (json === undefined) return undefined

    if (question !== undefined) clients.answer(question)
    if (flagConfigEtag === undefined) {
      const { namespace, environment } = scope
      const contact = { namespace, environment, headers: usual.headers, ip: usual.address, caller, asked: [{}, body] }
      const poll = pollOf(contact, { kind: 'OpenFeature', isEvaluated: true, isUnchanged: json === null, startedMs })
      if (poll) clients.polled(poll)
    }
    const headers = evaluationHeaders(bulk.root, ofrepWarnings(deps, scope, body, context))
    headers.etag = etag
    Object.assign(headers, deps.headersForPages(usual.headers.origin), flagConfigEtag === '' && deps.peerHeaders())
    return compressedForApps(usual, json, headers)
  }
}

/** Returns a response with many flags, or with `null` a 304. Takes a borrowed buffer. See `compressForApps`. */
export function compressedForApps(
  usual: UsualRequest,
  json: Buffer | null,
  headers: FastResponse['headers'],
): FastResponse {
  const compressed = json === null ? undefined : compressForApps(usual, json, headers.vary)
  if (!json || !compressed) return { json, headers }
  returnBuffer(json)
  return { json: compressed.body, headers: Object.assign(headers, compressed.headers) }
}
