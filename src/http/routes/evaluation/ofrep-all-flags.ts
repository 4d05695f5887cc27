import type { z } from 'zod'
import type { EvaluationContext } from '../../../evaluation/model/model.ts'
import { evaluatingOfrep } from '../../access/access.ts'
import { restrictRuleset } from '../../access/restrict-ruleset.ts'
import { joinWarnings } from '../../add-warning.ts'
import type { Bulk } from '../../evaluation/all-flags.ts'
import { evaluateFlags, notePoll, openBulk, whenCompiled } from '../../evaluation/all-flags.ts'
import type { Audience } from '../../evaluation/audience.ts'
import { createBulkEvaluation } from '../../evaluation/bulk-evaluation.ts'
import type {
  ClientDeps,
  ClientRequest,
  ClientResponse,
  ClientRoute,
  Continuation,
} from '../../evaluation/client-route.ts'
import { evaluationHeaders } from '../../evaluation/client-route.ts'
import { compressForApps } from '../../evaluation/compress-for-apps.ts'
import type { Envelope } from '../../evaluation/item-texts.ts'
import { ofrepWarnings, readOfrepContext, staleReason } from '../../evaluation/ofrep-content.ts'
import { isKotlin, ofrepFormat } from '../../evaluation/ofrep-format.ts'
import { selectionWarning } from '../../evaluation/warnings.ts'
import { keepsPosition } from '../../follow/position.ts'
import { pollResults } from '../../follow/results.ts'
import { matchesIfNoneMatch } from '../../server/etag.ts'
import { splitEventEtag } from '../../stream/frames.ts'
import { readSelection, selectionFields } from '../../views/selection.ts'
import { ofrepOperation, ofrepQuery } from './ofrep.ts'

const bulkQuery = ofrepQuery.extend(selectionFields)
type BulkQuery = z.infer<typeof bulkQuery>

const route = {
  method: 'POST',
  schema: { querystring: bulkQuery },
  allowsBrowsers: true,
  handle: evaluateAllFlags,
} as const

/** The bulk evaluation routes of the OpenFeature Remote Evaluation Protocol 0.3. */
export const ofrepAllFlagsRoutes: readonly ClientRoute<BulkQuery>[] = [
  {
    ...route,
    url: '/ofrep/v1/evaluate/flags',
    config: {
      access: evaluatingOfrep,
      operation: {
        ...ofrepOperation,
        summary: 'Evaluate all flags, or some of them',
        responses: { 200: 'ofrepBulk', 304: null, 400: 'ofrepFailure', 500: 'ofrepFailure' },
      },
    },
  },
  {
    ...route,
    url: '/ofrep/v1/evaluate/flags/',
    config: { access: evaluatingOfrep, undocumented: 'the same route with a trailing slash' },
  },
]

function evaluateAllFlags(request: ClientRequest<BulkQuery>, deps: ClientDeps): ClientResponse | Continuation {
  if (keepsPosition(request.headers)) return pollResults(request)
  const { catalog } = deps
  const context = readOfrepContext(request.body)
  const { flagConfigEtag } = request.query
  const [root, question] = flagConfigEtag ? parseConfigEtag(flagConfigEtag) : ['']
  const respond = () =>
    whenCompiled(catalog.ruleset, request.scope, () => evaluateNow(request, deps, context, question))
  if (root === '' || root === catalog.root()) return respond()
  // The event came from another node.
  return (_work, { freshness }) => freshness.awaitRoot(root).then(respond)
}

/** `question` is that of a stream, which the response confirms. */
function evaluateNow(
  request: ClientRequest<BulkQuery>,
  deps: ClientDeps,
  context: EvaluationContext,
  question: string | undefined,
): ClientResponse | Continuation {
  const { catalog, clients, meter, node } = deps
  const { scope, caller, query } = request
  const startedMs = performance.now()
  const ruleset = restrictRuleset(catalog.ruleset, caller)
  const selection = readSelection(query)
  const selected = selection && createBulkEvaluation(ruleset, scope, selection)
  const token = deps.streamToken(caller)
  const { bulk, etag } = openBulk(request, catalog, { context, stale: node.isStale(), selection, token })
  const isUnchanged = matchesIfNoneMatch(request, etag)

  function onSent(): void {
    if (question !== undefined) clients.answer(question)
    // A request after an event of a stream is no poll.
    if (query.flagConfigEtag === undefined)
      notePoll(request, deps, { kind: 'OpenFeature', isEvaluated: true, isUnchanged, startedMs })
  }

  function respond(json: Buffer | null): ClientResponse {
    const empty = selected?.flags.length === 0 ? selectionWarning(ruleset, scope.namespace, selection) : undefined
    const headers = evaluationHeaders(bulk.audience.root, joinWarnings(ofrepWarnings(request, deps, context), empty))
    headers.etag = etag
    // A released `RemoteFlagsClient` asks for the peers in this way.
    if (query.flagConfigEtag === '') Object.assign(headers, deps.peerHeaders())
    return compressForApps(request, { json, headers, onSent })
  }

  if (isUnchanged) return respond(null)
  const flags = selected ?? createBulkEvaluation(ruleset, scope)
  const envelope = buildEnvelope(bulk, flags.recordsExposure)
  return evaluateFlags(flags, { request: bulk, format: ofrepFormat(bulk), envelope, meter }, respond)
}

/** Parses the root hash and confirmation request in `flagConfigEtag`. Clients send it verbatim or as an ETag. */
function parseConfigEtag(flagConfigEtag: string): ReturnType<typeof splitEventEtag> {
  return splitEventEtag(flagConfigEtag.replace(/^(?:W\/)?"(.*)"$/, '$1'))
}

/**
 * Seconds until a hidden tab closes its stream. The default is 120, but browsers open at most six connections to a
 * server over HTTP/1.1, for all tabs together.
 */
const hiddenTabSeconds = 10

/** For each audience: the envelope without and with the URL for tracking. */
const envelopes = new WeakMap<Audience, readonly [Envelope, Envelope]>()

/** Returns the rest of the response. */
function buildEnvelope(bulk: Bulk, recordsExposure: boolean): Envelope {
  if (isKotlin(bulk)) return ['{"flags":[', ']}']
  return envelopes.getOrInsertComputed(bulk.audience, createEnvelopes)[recordsExposure ? 1 : 0]
}

/** No part needs JSON escapes, because names are percent-encoded. */
function createEnvelopes({ scope, root, stale, token, prefix }: Audience): readonly [Envelope, Envelope] {
  const asked = `namespace=${encodeURIComponent(scope.namespace)}&environment=${encodeURIComponent(scope.environment)}`
  const stream = `${prefix}/ofrep/v1/stream?${asked}${token === undefined ? '' : `&token=${encodeURIComponent(token)}`}`
  const endpoint = `{"requestUri":"${stream}"}`
  const eventStreams = `[{"type":"sse","endpoint":${endpoint},"inactivityDelaySec":${hiddenTabSeconds}}]`
  const metadata = `{"version":"${root}"${stale ? `,"reason":"${staleReason}"` : ''}}`
  // The URL for tracking events. OFREP does not define one yet; this is the proposal in open-feature/protocol#71.
  const tracking = `"tracking":{"endpoint":{"requestUri":"${prefix}/track?${asked}"}}`
  const tail = `],"metadata":${metadata},"eventStreams":${eventStreams}`
  return [
    ['{"flags":[', `${tail}}`],
    ['{"flags":[', `${tail},${tracking}}`],
  ]
}
