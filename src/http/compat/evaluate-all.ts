import type { FastifyRequest } from 'fastify'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { type BulkFormat, bulkEvaluation, whenCompiled } from '../evaluation/bulk-evaluation.ts'
import type { Envelope } from '../evaluation/item-texts.ts'
import { WorkBudget } from '../evaluation/work-budget.ts'
import { type AnonymousCounter, countOf } from '../metering/anonymous-count.ts'
import type { Enrollment, EvaluationRequest } from '../metering/enrollment.ts'
import type { Scope } from '../schemas.ts'
import { takeText } from '../transport/body-buffers.ts'

export interface EvaluateAllDeps {
  readonly anonymous: AnonymousCounter
  readonly meter: Pick<Enrollment, 'enroll' | 'enrollAll'>
}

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
  anonymous.add(scope, countOf(context), nowMs)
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

/**
 * Does the same in one pass with cached texts, and returns the whole document in a borrowed buffer. Returns undefined
 * if the flags need pauses, and then counts nothing.
 */
export function evaluatedAtOnce(format: EvaluatedDocument, deps: EvaluateAllDeps, asked: Asked): Buffer | undefined {
  const { anonymous, meter } = deps
  const enrolling = { count: meter.enroll, countAll: meter.enrollAll }
  const json = bulkEvaluation(format.ruleset, asked.scope).document(format, format.envelope, asked, enrolling)
  if (json) anonymous.add(asked.scope, countOf(asked.context), asked.nowMs)
  return json
}

/** Returns the whole document for any number of flags. */
export async function evaluatedJson(
  format: EvaluatedDocument,
  deps: EvaluateAllDeps,
  request: FastifyRequest,
  asked: Asked,
): Promise<string> {
  const json = evaluatedAtOnce(format, deps, asked)
  return json ? takeText(json) : format.envelope.join((await evaluateAll(format, deps, request, asked)).join())
}
