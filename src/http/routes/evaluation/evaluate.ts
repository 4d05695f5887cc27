import { z } from 'zod'
import { FlagsError } from '../../../base/errors.ts'
import { batchRequestsMax } from '../../../base/limits.ts'
import { nodeTime } from '../../../base/node-time.ts'
import type { Steps } from '../../../base/pauses/steps.ts'
import { declaredEnvironments, isInitialized } from '../../../catalog/writes/declared-environments.ts'
import type { CompiledFlag } from '../../../evaluation/compile/compiled-flag.ts'
import { subjectWarning } from '../../../evaluation/model/intended-names.ts'
import type { EvaluationContext } from '../../../evaluation/model/model.ts'
import { evaluating } from '../../access/access.ts'
import { getPermissions, requireRole } from '../../access/guard.ts'
import { restrictRuleset } from '../../access/restrict-ruleset.ts'
import { joinWarnings } from '../../add-warning.ts'
import type {
  ClientDeps,
  ClientRequest,
  ClientResponse,
  ClientRoute,
  ClientServices,
  Continuation,
} from '../../evaluation/client-route.ts'
import { evaluationHeaders, sendToClient, toClientRequest, toEvaluationRequest } from '../../evaluation/client-route.ts'
import {
  defaultResponse,
  evaluateBody,
  evaluateNative,
  missingFlagProblem,
  type NativeRequest,
  type NativeResponse,
  nativeResult,
  parseNativeRequest,
  readContext,
  readFlagKey,
  reportMissingFlag,
  serializeNativeResponse,
} from '../../evaluation/native-evaluation.ts'
import { ResultList } from '../../evaluation/result-list.ts'
import { pastWarning, scopeWarning } from '../../evaluation/warnings.ts'
import { WorkBudget } from '../../evaluation/work-budget.ts'
import * as examples from '../../openapi/examples.ts'
import { missing } from '../../openapi/operation.ts'
import { explainFlag, instant, scopeFields } from '../../schemas.ts'
import { buildProblem, type Problem, toFlagsError } from '../../server/problem.ts'
import type { App } from '../../types.ts'

const evaluateQuery = z.strictObject({
  ...scopeFields,
  explain: explainFlag,
  at: instant.optional().describe('Evaluate flags and segments as they were at this time'),
})

const batchBody = z.strictObject({
  requests: z.array(z.unknown()).max(batchRequestsMax, `must be at most ${batchRequestsMax}`),
})

/** Both reveal rules and segment lists, or read the history, and therefore require a higher role. */
const explaining = 'An evaluation with explain=true or at=…'

type EvaluateQuery = z.infer<typeof evaluateQuery>
type EvaluateRequest = ClientRequest<EvaluateQuery>

export const evaluateRoute: ClientRoute<EvaluateQuery> = {
  method: 'POST',
  url: '/evaluate',
  config: {
    access: evaluating,
    operation: {
      tag: 'Evaluation',
      summary: 'Evaluate a flag',
      body: evaluateBody,
      example: { flagKey: examples.newFlag.key, context: examples.context, default: false },
      errorResponses: missing,
      responses: { 200: 'evaluation' },
    },
  },
  schema: { querystring: evaluateQuery },
  handle: evaluateByPost,
}

function evaluateByPost(request: EvaluateRequest, deps: ClientDeps): ClientResponse | Continuation {
  const { catalog, meter } = deps
  const { scope, query } = request
  const body = parseNativeRequest(request.body)
  const context = readContext(body)
  if (query.explain || query.at !== undefined) return investigate(request, body, context)
  const flag = findFlag(request, deps, body)
  const warnings = joinWarnings(subjectWarning(context), scopeWarning(meter, scope, catalog.ruleset))
  if (!flag) {
    const response = defaultResponse(body)
    return reportMissingFlag(deps, { ...scope, key: readFlagKey(body) }, response && JSON.stringify(response), warnings)
  }
  const asked = toEvaluationRequest(request, context)
  const evaluation = flag.evaluate(context, asked.nowMs)
  const isPlain = body.as === undefined && (evaluation.value ?? undefined) !== undefined
  const result = isPlain ? evaluation : nativeResult(flag, evaluation, body)
  meter.count(flag, result, asked)
  const json = isPlain ? serializeNativeResponse(flag, evaluation) : JSON.stringify(result)
  return { status: 200, json, headers: evaluationHeaders(catalog.root(), warnings) }
}

/**
 * Explains an evaluation, or evaluates at an earlier time. Both are for a person or an agent. Counted, they would keep
 * a flag in use, and add a user to experiments.
 */
function investigate(request: EvaluateRequest, body: NativeRequest, context: EvaluationContext): Continuation {
  requireRole(request, 'read', explaining)
  const { explain, at } = request.query
  return async (_work, services) => {
    const flag = at === undefined ? findFlag(request, services, body) : await findPastFlag(request, services, body, at)
    const warnings = joinWarnings(subjectWarning(context), queryWarnings(request, services))
    const headers = evaluationHeaders(services.catalog.root(), warnings)
    if (!flag && body.default === undefined) return missingFlagProblem(readFlagKey(body), headers)
    const response = evaluateNative(flag, body, context, { explain, nowMs: at ?? nodeTime.wallMs() })
    const comparison = flag && at === undefined ? compareEnvironments(request, services, body, response) : undefined
    return { json: JSON.stringify({ ...response, ...comparison }), headers }
  }
}

/** After `init`, names the environment of an explanation, and the declared ones that serve another variation. */
function compareEnvironments(
  { scope, caller }: EvaluateRequest,
  { catalog: { ruleset } }: ClientDeps,
  body: NativeRequest,
  { variation }: NativeResponse,
) {
  if (!isInitialized(ruleset)) return undefined
  const others = declaredEnvironments(ruleset).filter(
    (name) => name !== scope.environment && getPermissions(caller).seesEnvironment(name),
  )
  const differsIn = others.flatMap((environment) => {
    const flag = ruleset.find(scope.namespace, environment, readFlagKey(body))
    const result = evaluateNative(flag, body, readContext(body), { explain: false, nowMs: nodeTime.wallMs() })
    return result.variation === variation ? [] : { environment, value: result.value, variation: result.variation }
  })
  return { environment: scope.environment, differsIn }
}

/** Adds `POST /evaluate/batch`. Each item gets its own result or error. */
export function batchRoute(app: App, services: ClientServices): void {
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
    async handler(sent, reply) {
      const request = { ...toClientRequest(sent), query: sent.query }
      const { explain, at } = request.query
      if (explain || at !== undefined) requireRole(request, 'read', explaining)
      const work = new WorkBudget(sent)
      const items = await work.run(readItems(request, services, sent.body.requests))
      const headers = evaluationHeaders(services.catalog.root(), queryWarnings(request, services))
      using results = new ResultList(services.budgets.answers, sent)
      await (at === undefined
        ? work.run(evaluateItems(request, services, items, work, results))
        : evaluatePastItems(request, services, items, work, results))
      return sendToClient(reply, { json: results.finish(), headers })
    },
  })
}

/** A request of a batch, or the reason why it is malformed. */
type Item = NativeRequest | FlagsError

/** Validates the requests of a batch, and compiles their flags. */
function* readItems(request: EvaluateRequest, deps: ClientDeps, bodies: readonly unknown[]): Steps<readonly Item[]> {
  const items: Item[] = []
  for (const body of bodies) {
    try {
      const item = parseNativeRequest(body)
      findFlag(request, deps, item)
      items.push(item)
    } catch (error) {
      items.push(toFlagsError(error))
    }
    yield
  }
  return items
}

function* evaluateItems(
  request: EvaluateRequest,
  deps: ClientDeps,
  items: readonly Item[],
  work: WorkBudget,
  results: ResultList,
): Steps {
  const { explain } = request.query
  const asked = toEvaluationRequest(request, {})
  // In one step, so that all results belong to one version.
  const flags = items.map((item) => (item instanceof FlagsError ? undefined : findFlag(request, deps, item)))

  function evaluate(item: Item, flag: CompiledFlag | undefined): NativeResponse | Problem {
    if (item instanceof FlagsError) return buildProblem(item)
    try {
      work.spendSteps(flag?.steps ?? 0)
      if (!flag && !explain) deps.meter.countMissing({ ...request.scope, key: readFlagKey(item) })
      const context = readContext(item)
      const response = evaluateNative(flag, item, context, { explain, nowMs: asked.nowMs })
      if (flag && !explain) deps.meter.count(flag, response, { ...asked, context })
      return response
    } catch (error) {
      return toProblem(error)
    }
  }

  for (const [index, item] of items.entries()) {
    results.add(serializeResponse(evaluate(item, flags[index]), work))
    yield
  }
}

/** Pauses while it reads the audit log for each item. */
async function evaluatePastItems(
  request: EvaluateRequest,
  services: ClientServices,
  items: readonly Item[],
  work: WorkBudget,
  results: ResultList,
): Promise<void> {
  const { explain, at: nowMs = 0 } = request.query

  async function evaluate(item: Item): Promise<NativeResponse> {
    if (item instanceof FlagsError) throw item
    const flag = await findPastFlag(request, services, item, nowMs)
    work.spendSteps(flag?.steps ?? 0)
    return evaluateNative(flag, item, readContext(item), { explain, nowMs })
  }

  for (const item of items) {
    work.checkConnection()
    results.add(serializeResponse(await evaluate(item).catch(toProblem), work))
  }
}

function findFlag(
  { scope, caller }: ClientRequest,
  { catalog }: ClientDeps,
  body: NativeRequest,
): CompiledFlag | undefined {
  return restrictRuleset(catalog.ruleset, caller).find(scope.namespace, scope.environment, readFlagKey(body))
}

async function findPastFlag(
  { scope }: ClientRequest,
  { catalog, reads }: ClientServices,
  body: NativeRequest,
  atMs: number,
): Promise<CompiledFlag | undefined> {
  const key = readFlagKey(body)
  const past = await reads.history.run(() => catalog.rulesetAt({ namespace: scope.namespace, key, atMs }))
  return past.find(scope.namespace, scope.environment, key)
}

function queryWarnings({ scope, query }: EvaluateRequest, { catalog, meter }: ClientServices): string | undefined {
  return joinWarnings(scopeWarning(meter, scope, catalog.ruleset), pastWarning(catalog.log, query.at))
}

function toProblem(error: unknown): Problem {
  return buildProblem(toFlagsError(error))
}

/** Returns the JSON of a response. Answers and problems count towards the size of the response. */
function serializeResponse(response: NativeResponse | Problem, work: WorkBudget): string {
  const text = JSON.stringify(response)
  try {
    work.spendBytes(text.length)
    return text
  } catch (error) {
    return JSON.stringify(toProblem(error))
  }
}
