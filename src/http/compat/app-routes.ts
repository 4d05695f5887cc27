import type { FastifyRequest } from 'fastify'
import type { Steps } from '../../base/pauses/steps.ts'
import { toAnonymousCount } from '../../counters/metering/anonymous-count.ts'
import type { Enrollment, EvaluationRequest } from '../../counters/metering/enrollment.ts'
import type { EvaluationContext } from '../../evaluation/model/model.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { ClientKind } from '../../receipts/client.ts'
import { evaluateFlags, notePoll, openBulk, whenCompiled } from '../evaluation/all-flags.ts'
import type { BulkFormat, BulkJob } from '../evaluation/bulk-evaluation.ts'
import { createBulkEvaluation } from '../evaluation/bulk-evaluation.ts'
import type {
  ClientDeps,
  ClientRequest,
  ClientResponse,
  ClientRoute,
  Continuation,
} from '../evaluation/client-route.ts'
import { toClientRequest, toEvaluationRequest } from '../evaluation/client-route.ts'
import { compressForApps } from '../evaluation/compress-for-apps.ts'
import type { Envelope } from '../evaluation/item-texts.ts'
import { scopeWarning } from '../evaluation/warnings.ts'
import { WorkBudget } from '../evaluation/work-budget.ts'
import { revalidated } from '../server/cache-control.ts'
import { matchesIfNoneMatch } from '../server/etag.ts'
import { takeText } from '../transport/body-buffers.ts'

/** The format in which a vendor's SDKs receive evaluated flags. */
export interface EvaluatedDocument extends BulkFormat {
  /** The flags that the client may receive. */
  readonly ruleset: Ruleset
  readonly envelope: Envelope
}

/** A route from which a vendor's browser or mobile SDK fetches all flags, evaluated for its user. */
export interface AppRoute extends Omit<ClientRoute, 'handle'> {
  readonly config: ClientRoute['config'] & { readonly client: ClientKind }
  /** Throws MALFORMED. */
  readContext(request: ClientRequest): EvaluationContext
  selectFormat(ruleset: Ruleset, request: ClientRequest): EvaluatedDocument
}

export function createAppRoute(route: AppRoute): ClientRoute {
  return {
    ...route,
    allowsBrowsers: true,
    handle(request, deps) {
      const context = route.readContext(request)
      const respond = () => evaluateForApp(route, request, deps, context)
      return whenCompiled(deps.catalog.ruleset, request.scope, respond)
    },
  }
}

/** Responds with all flags for a context, or with 304 if nothing has changed. */
function evaluateForApp(
  route: AppRoute,
  request: ClientRequest,
  deps: ClientDeps,
  context: EvaluationContext,
): ClientResponse | Continuation {
  const { anonymous, catalog, meter } = deps
  const { scope } = request
  const startedMs = performance.now()
  const { bulk, etag } = openBulk(request, catalog, { context, stale: false })
  const isUnchanged = matchesIfNoneMatch(request, etag)
  const onSent = () => notePoll(request, deps, { kind: route.config.client, isEvaluated: true, isUnchanged, startedMs })

  function respond(json: Buffer | null): ClientResponse {
    if (json) anonymous.add(scope, toAnonymousCount(context), bulk.nowMs)
    const headers: Record<string, string> = { etag, 'cache-control': revalidated }
    const warning = scopeWarning(meter, scope, catalog.ruleset)
    if (warning !== undefined) headers['flags-warning'] = warning
    return compressForApps(request, { json, headers, onSent })
  }

  if (isUnchanged) return respond(null)
  const format = route.selectFormat(catalog.ruleset, request)
  return evaluateFlags(createBulkEvaluation(format.ruleset, scope), createJob(format, bulk, meter), respond)
}

/** Returns the document for a stream, or for a protocol without entity tags. Throws LIMIT_EXCEEDED. */
export function evaluateDocument(
  format: EvaluatedDocument,
  { anonymous, meter }: Pick<ClientDeps, 'anonymous' | 'meter'>,
  sent: FastifyRequest,
  context: EvaluationContext,
): Promise<string> {
  const request = toClientRequest(sent)
  const { scope } = request
  const work = new WorkBudget(sent)
  function* evaluate(): Steps<string> {
    yield* format.ruleset.compileEnvironment(scope.namespace, scope.environment) ?? []
    const job = createJob(format, toEvaluationRequest(request, context), meter)
    anonymous.add(scope, toAnonymousCount(context), job.request.nowMs)
    return takeText(yield* createBulkEvaluation(format.ruleset, scope).evaluateInSteps(job, work))
  }
  return work.run(evaluate())
}

/** The SDK reports which flags the program uses, so they do not count as usage here. */
function createJob(format: EvaluatedDocument, request: EvaluationRequest, { enroll, enrollAll }: Enrollment): BulkJob {
  return { request, format, envelope: format.envelope, meter: { count: enroll, countAll: enrollAll } }
}
