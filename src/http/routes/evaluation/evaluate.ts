import type { FastifyReply, FastifyRequest } from 'fastify'
import { z } from 'zod'
import { batchRequestsMax } from '../../../base/limits.ts'
import { nodeTime } from '../../../base/node-time.ts'
import type { Catalog } from '../../../catalog/ports.ts'
import { subjectWarning } from '../../../evaluation/model/intended-names.ts'
import type { Ruleset } from '../../../evaluation/ruleset/ruleset.ts'
import { evaluating } from '../../access/access.ts'
import { requireRole } from '../../access/guard.ts'
import { rulesetFor } from '../../access/ruleset-for.ts'
import { addWarning } from '../../add-warning.ts'
import { handlePost, requesterOf, sendResponse } from '../../evaluation/flag-responses.ts'
import {
  contextOf,
  evaluateBody,
  flagKeyOf,
  type NativeOptions,
  type NativeRequest,
  type NativeResponse,
  nativeResponse,
} from '../../evaluation/native-evaluation.ts'
import { pastWarning } from '../../evaluation/past-warning.ts'
import { warnOfScope } from '../../evaluation/warnings.ts'
import { WorkBudget } from '../../evaluation/work-budget.ts'
import { usualPost } from '../../fast-path/fast-handlers.ts'
import type { EvaluationRequest } from '../../metering/enrollment.ts'
import type { EvaluationMeter } from '../../metering/evaluation-meter.ts'
import * as examples from '../../openapi/examples.ts'
import { missing } from '../../openapi/operation.ts'
import { explainFlag, instant, scopeFields } from '../../schemas.ts'
import { type Problem, problemOf, toFlagsError } from '../../server/problem.ts'
import { parsed } from '../../server/zod-validator.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'
import { sendJson } from '../../writes/writing.ts'

const evaluateQuery = z.strictObject({
  ...scopeFields,
  explain: explainFlag,
  at: instant.optional().describe('Evaluate with the flags and segments of this time'),
})

const batchBody = z.strictObject({
  requests: z.array(z.unknown()).max(batchRequestsMax, `must be at most ${batchRequestsMax}`),
})

/** Both reveal rules and segment lists, or read the history, and therefore require a higher role. */
const explaining = 'An evaluation with explain=true or at=…'

type EvaluateDeps = Pick<RouteServices, 'catalog' | 'meter'>

interface OwnDeps {
  readonly ruleset: Ruleset
  readonly meter: EvaluationMeter
}

/** Returns the flags that the caller may receive. */
function partsFor({ catalog, meter }: EvaluateDeps, { caller }: FastifyRequest): OwnDeps {
  return { ruleset: rulesetFor(catalog.ruleset, caller), meter }
}

/** Adds `POST /evaluate` and `POST /evaluate/batch`. Each request of a batch has its own response or problem. */
export function evaluateRoutes(app: App, deps: EvaluateDeps): void {
  evaluateRoute(app, deps)
  batchRoute(app, deps)
}

function evaluateRoute(app: App, deps: EvaluateDeps): void {
  const { catalog } = deps

  app.route({
    method: 'POST',
    url: '/evaluate',
    config: {
      access: evaluating,
      fastHandler: usualPost(deps),
      operation: {
        tag: 'Evaluation',
        summary: 'Evaluate a flag',
        example: { flagKey: examples.newFlag.key, context: examples.context, default: false },
        errorResponses: missing,
        responses: { 200: 'evaluation' },
      },
    },
    schema: { querystring: evaluateQuery, body: evaluateBody },
    handler(request, reply) {
      const { body } = request
      const { explain, at, ...scope } = request.query
      if (!explain && at === undefined) return sendResponse(reply, handlePost(deps, requesterOf(request, scope), body))
      addWarning(reply, subjectWarning(contextOf(body)))
      const options = begin(deps, request.query, reply)
      if (options.isPast) return pastResponse(catalog, body, options)
      return reply.send(evaluate(partsFor(deps, request), body, options))
    },
  })
}

function batchRoute(app: App, deps: EvaluateDeps): void {
  app.route({
    method: 'POST',
    url: '/evaluate/batch',
    config: {
      access: evaluating,
      operation: {
        tag: 'Evaluation',
        summary: 'Evaluate up to 1,000 requests at once',
        example: { requests: [{ flagKey: examples.newFlag.key, context: examples.context }] },
        responses: { 200: 'evaluations' },
      },
    },
    schema: { querystring: evaluateQuery, body: batchBody },
    async handler(request, reply) {
      const options = begin(deps, request.query, reply)
      const work = new WorkBudget(request)
      const results: string[] = []
      const own = partsFor(deps, request)
      for (const one of request.body.requests) {
        const response = options.isPast
          ? await pastResponse(deps.catalog, one, options, work).catch(toProblem)
          : responseOrProblem(own, one, options, work)
        results.push(textOf(response, work))
        const pause = work.pause()
        if (pause) await pause
      }
      return sendJson(reply, `{"results":[${results.join()}]}`)
    },
  })
}

/** Checks the role for special options, and sets the headers that apply to the whole response. */
function begin({ catalog, meter }: EvaluateDeps, query: z.infer<typeof evaluateQuery>, reply: FastifyReply): Options {
  const { explain, at, ...scope } = query
  const isPast = at !== undefined
  if (explain || isPast) requireRole(reply.request, 'read', explaining)
  reply.header('flags-version', catalog.root())
  warnOfScope(reply, meter, scope, catalog.ruleset)
  addWarning(reply, pastWarning(catalog.log, at))
  return { scope, explain, isPast, nowMs: at ?? nodeTime.wallMs(), ...meter.askerOf(reply.request) }
}

interface Options extends NativeOptions, Pick<EvaluationRequest, 'userAgent' | 'trust'> {
  /** True to evaluate with the flags of `nowMs`. */
  readonly isPast: boolean
}

/** Evaluates with the ruleset that was in force at `nowMs`. */
async function pastResponse(
  catalog: Catalog,
  body: unknown,
  options: NativeOptions,
  work?: WorkBudget,
): Promise<NativeResponse> {
  const request = parsed(evaluateBody, body)
  const { scope, nowMs } = options
  const key = flagKeyOf(request)
  const past = await catalog.rulesetAt({ namespace: scope.namespace, key, atMs: nowMs })
  work?.spendSteps(past.find(scope.namespace, scope.environment, key)?.steps ?? 0)
  return nativeResponse(past, request, contextOf(request), options)
}

function evaluate({ ruleset, meter }: OwnDeps, request: NativeRequest, options: Options): NativeResponse {
  const key = flagKeyOf(request)
  const flag = ruleset.find(options.scope.namespace, options.scope.environment, key)
  // An explanation is for a person or an agent. Counted, it would keep a flag in use, and add a user to experiments.
  const isCounted = !options.explain
  if (!flag && isCounted) meter.countMissing({ ...options.scope, key })
  const context = contextOf(request)
  const response = nativeResponse(ruleset, request, context, options)
  if (flag && isCounted) meter.count(flag, response, { context, ...options })
  return response
}

function responseOrProblem(
  deps: OwnDeps,
  request: unknown,
  options: Options,
  work: WorkBudget,
): NativeResponse | Problem {
  try {
    const one = parsed(evaluateBody, request)
    const flag = deps.ruleset.find(options.scope.namespace, options.scope.environment, flagKeyOf(one))
    work.spendSteps(flag?.steps ?? 0)
    return evaluate(deps, one, options)
  } catch (error) {
    return toProblem(error)
  }
}

function toProblem(error: unknown): Problem {
  return problemOf(toFlagsError(error))
}

/** Returns the JSON of a response. Answers and problems count towards the size of the response. */
function textOf(response: NativeResponse | Problem, work: WorkBudget): string {
  const text = JSON.stringify(response)
  try {
    work.spendBytes(text.length)
    return text
  } catch (error) {
    return JSON.stringify(toProblem(error))
  }
}
