import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Evaluation, EvaluationContext } from '../../evaluation/model/model.ts'
import type { CompiledFlag, Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { scopeOfRequest } from '../access/scope.ts'
import { openBulk } from '../evaluation/ofrep-bulk.ts'
import { WorkBudget } from '../evaluation/work-budget.ts'
import type { EvaluationRequest } from '../metering/evaluation-meter.ts'
import type { Scope } from '../schemas.ts'
import { revalidated } from '../server/cache-control.ts'
import type { RouteServices } from '../services.ts'
import { knows, sendJson } from '../writes/writing.ts'

export type EvaluateAllDeps = Pick<RouteServices, 'anonymous' | 'catalog' | 'meter'>

/** The format in which the SDKs of another server receive evaluated flags. */
export interface EvaluatedFormat {
  /** The flags that the client may receive. */
  readonly ruleset: Ruleset
  /** Returns JSON, or undefined to omit the flag. */
  textOf(flag: CompiledFlag, evaluation: Evaluation, asked: EvaluationRequest): string | undefined
}

export interface EvaluatedDocument extends EvaluatedFormat {
  /** Returns the JSON of the response. */
  join(texts: readonly string[]): string
}

/**
 * Evaluates all flags for an SDK that does not evaluate. Returns the text of each. The SDK reports which of them the
 * program uses, so they do not count as usage here. Throws LIMIT_EXCEEDED.
 */
export async function evaluateAll(
  { ruleset, textOf }: EvaluatedFormat,
  { anonymous, meter }: EvaluateAllDeps,
  request: FastifyRequest,
  asked: EvaluationRequest & { readonly scope: Scope },
): Promise<string[]> {
  const { scope, context, nowMs } = asked
  anonymous.note(scope, context, nowMs)
  const work = new WorkBudget(request)
  const texts: string[] = []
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

/** Responds with all flags for a context, or with 304 if nothing has changed. */
export async function sendEvaluated(
  format: EvaluatedDocument,
  deps: EvaluateAllDeps,
  request: FastifyRequest,
  reply: FastifyReply,
  context: EvaluationContext,
): Promise<FastifyReply> {
  const { catalog, meter } = deps
  const { caller, headers } = request
  const asked = { scope: scopeOfRequest(request), context, caller, headers, ...meter.askerOf(request), stale: false }
  const { bulk, etag } = openBulk({ catalog, streamToken: () => undefined }, asked)
  reply.header('etag', etag).header('cache-control', revalidated)
  if (knows(request, etag)) return reply.code(304).send()
  return sendJson(reply, format.join(await evaluateAll(format, deps, request, bulk)))
}
