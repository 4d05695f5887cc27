import type { FastifyReply, FastifyRequest } from 'fastify'
import type { EvaluationContext } from '../../evaluation/model/model.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { scopeOfRequest } from '../access/scope.ts'
import { type BulkFormat, bulkEvaluation, whenCompiled } from '../evaluation/bulk-evaluation.ts'
import { sendForApps } from '../evaluation/compress-for-apps.ts'
import { requesterOf } from '../evaluation/flag-responses.ts'
import type { Envelope } from '../evaluation/item-texts.ts'
import { openBulk } from '../evaluation/ofrep-bulk.ts'
import { WorkBudget } from '../evaluation/work-budget.ts'
import type { EvaluationRequest } from '../metering/enrollment.ts'
import type { Scope } from '../schemas.ts'
import { revalidated } from '../server/cache-control.ts'
import type { RouteServices } from '../services.ts'
import { takeText } from '../transport/body-buffers.ts'
import { knows } from '../writes/writing.ts'

export type EvaluateAllDeps = Pick<RouteServices, 'anonymous' | 'catalog' | 'meter'>

/** The format in which the SDKs of another server receive evaluated flags. */
export interface EvaluatedFormat extends BulkFormat {
  /** The flags that the client may receive. */
  readonly ruleset: Ruleset
}

export interface EvaluatedDocument extends EvaluatedFormat {
  readonly envelope: Envelope
}

type Asked = EvaluationRequest & { readonly scope: Scope }

/**
 * Evaluates all flags for an SDK that does not evaluate. Returns the text of each. The SDK reports which of them the
 * program uses, so they do not count as usage here. Throws LIMIT_EXCEEDED.
 */
export async function evaluateAll(
  { ruleset, textOf }: EvaluatedFormat,
  { anonymous, meter }: EvaluateAllDeps,
  request: FastifyRequest,
  asked: Asked,
): Promise<string[]> {
  const { scope, context, nowMs } = asked
  anonymous.note(scope, context, nowMs)
  const work = new WorkBudget(request)
  const texts: string[] = []
  await whenCompiled(ruleset, scope)
  for (const flag of ruleset.all(scope.namespace, scope.environment)) {
    work.spendSteps(flag.steps)
    const evaluation = flag.evaluate(context, nowMs)
    meter.enroll(flag, evaluation, asked)
    const text = textOf(flag, evaluation, asked)
    if (text !== undefined) {
      work.spendBytes(text.length)
      texts.push(text)
    }
    const pause = work.pause()
    if (pause) await pause
  }
  return texts
}

/** Does the same, and returns the whole document. Most rulesets need only one pass, with cached texts. */
export async function evaluatedJson(
  format: EvaluatedDocument,
  deps: EvaluateAllDeps,
  request: FastifyRequest,
  asked: Asked,
): Promise<string> {
  const { anonymous, meter } = deps
  const enrolling = { count: meter.enroll, countAll: meter.enrollAll }
  const json = bulkEvaluation(format.ruleset, asked.scope).document(format, format.envelope, asked, enrolling)
  if (!json) return format.envelope.join((await evaluateAll(format, deps, request, asked)).join())
  anonymous.note(asked.scope, asked.context, asked.nowMs)
  return takeText(json)
}

/** Responds with all flags for a context, or with 304 if nothing has changed. */
export async function sendEvaluated(
  format: EvaluatedDocument,
  deps: EvaluateAllDeps,
  request: FastifyRequest,
  reply: FastifyReply,
  context: EvaluationContext,
): Promise<FastifyReply> {
  const requester = requesterOf(request, scopeOfRequest(request))
  const { catalog } = deps
  await whenCompiled(catalog.ruleset, requester.scope)
  const { bulk, etag } = openBulk({ catalog, streamToken: () => undefined }, requester, { context, stale: false })
  reply.header('etag', etag).header('cache-control', revalidated)
  if (knows(request, etag)) return reply.code(304).send()
  return sendForApps(reply, await evaluatedJson(format, deps, request, bulk))
}
