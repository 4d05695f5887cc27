import { z } from 'zod'
import { scheduleWarnings } from '../../../authoring/warnings/schedule-warnings.ts'
import { findNewWarnings } from '../../../authoring/warnings/warning.ts'
import type { InputIssue } from '../../../base/errors.ts'
import { batchRequestsMax, issuesListedMax } from '../../../base/limits.ts'
import { nodeTime } from '../../../base/node-time.ts'
import type { Steps } from '../../../base/pauses/steps.ts'
import { brokenBy } from '../../../catalog/model/broken-dependents.ts'
import type { EvaluationContext } from '../../../evaluation/model/model.ts'
import { flagDocumentSchema, flagKeySchema } from '../../../evaluation/model/schema.ts'
import { explaining } from '../../access/access.ts'
import { sendToClient } from '../../evaluation/client-route.ts'
import { checkContext } from '../../evaluation/context.ts'
import { evaluateToResponse, type NativeResponse, withDefault } from '../../evaluation/native-evaluation.ts'
import { ResultList } from '../../evaluation/result-list.ts'
import { warnOfEnvironment } from '../../evaluation/warnings.ts'
import { WorkBudget } from '../../evaluation/work-budget.ts'
import * as examples from '../../openapi/examples.ts'
import { invalid, missing } from '../../openapi/operation.ts'
import { context, impact, scopeQuery } from '../../schemas.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'
import { describeCaller } from '../../writes/queue-writes.ts'

const contexts = z.array(context).max(batchRequestsMax, `must be at most ${batchRequestsMax}`)
const patched = {
  key: flagKeySchema.optional().describe('The flag to change with `patch`'),
  patch: z.unknown().optional().describe('Alternative to `flag`: a merge patch'),
}
const whatIfBody = z
  .strictObject({
    flag: z.unknown().optional().describe('A complete flag, which is not stored'),
    ...patched,
    contexts,
  })
  .refine(({ flag, key, patch }) => (flag === undefined) === (key !== undefined && patch !== undefined), {
    message: 'must have either flag, or key and patch',
  })

type WhatIfDeps = Pick<RouteServices, 'budgets' | 'catalog' | 'meter' | 'warningCollector'>

/** Adds `POST /whatif`, which finds the contexts for which a draft changes the result. */
export function whatIfRoute(app: App, { budgets, catalog, meter, warningCollector }: WhatIfDeps): void {
  const { ruleset } = catalog

  app.route({
    method: 'POST',
    url: '/whatif',
    config: {
      access: explaining,
      operation: {
        tag: 'Evaluation',
        summary: "Preview how a draft would change a flag's results",
        body: z.strictObject({ flag: flagDocumentSchema.partial({ key: true }).optional(), ...patched, contexts }),
        example: { flag: examples.newFlag, contexts: [examples.context] },
        errorResponses: { ...missing, ...invalid },
        responses: { 200: 'whatIf' },
      },
    },
    schema: { querystring: scopeQuery.extend({ impact }), body: whatIfBody },
    async handler(request, reply) {
      const { namespace, environment } = request.query
      const { flag, key, patch } = request.body
      const change = key === undefined ? { body: flag } : { key, patch }
      // `environment` selects the evaluations, so the top level of a patch means `default`.
      const write = { ...describeCaller(reply), kind: 'preview', environment: 'default' } as const
      const preview = await catalog.write(write, (options) => catalog.flags.whatIf(namespace, change, options))
      const { definition } = preview
      const adjusted = preview.adjusted ?? definition
      const draft = ruleset.draft(adjusted, environment)
      const stored = ruleset.find(namespace, environment, definition.key)
      const held = ruleset.flag(definition.namespace, definition.key)
      reply.header('flags-version', catalog.root())
      warnOfEnvironment(reply, meter, request.query, draft.environment)
      const nowMs = nodeTime.wallMs()

      function ask(flag: typeof draft | undefined, context: EvaluationContext): Omit<NativeResponse, 'version'> | null {
        if (!flag) return null
        const { version: _, ...response } = withDefault(
          evaluateToResponse(flag, context, { nowMs, explain: false }),
          undefined,
        )
        return response
      }

      const work = new WorkBudget(request)
      using results = new ResultList(budgets.answers, request)
      let changed = 0
      function* compareContexts(): Steps {
        for (const given of request.body.contexts) {
          const context = checkContext(given)
          work.spendSteps(draft.steps + (stored?.steps ?? 0))
          const before = ask(stored, context)
          const after = ask(draft, context)
          const changes = !sameOutcome(before, after)
          if (changes) changed++
          const result = JSON.stringify({ context, before, after, changes })
          work.spendBytes(result.length)
          results.add(result)
          yield
        }
      }
      await work.run(compareContexts())
      // A schedule that has ended as planned is no mistake.
      const known = held ? scheduleWarnings(request.permissions.flag(held), nodeTime.wallMs()) : []
      const { faults, approvals } = preview
      const warnings = [
        ...preview.warnings,
        ...(held ? brokenBy(ruleset, held, definition, request.permissions) : []),
        ...preview.ignored.filter(({ path }) => request.permissions.seesPath(path)),
        ...findNewWarnings(
          await warningCollector.ofDraft({ value: adjusted, former: held }, request.permissions),
          () => known,
        ),
      ]
      const json = results.finish({
        key: definition.key,
        changed,
        fault: issueText(draft.fault, faults),
        ...(warnings.length > 0 && { warnings }),
        ...(approvals.length > 0 && { approvals }),
        impact: await request.reportImpact([
          { kind: 'flag', namespace, key: definition.key, before: held ?? null, after: adjusted },
        ]),
      })
      return sendToClient(reply, { json, headers: {} })
    },
  })
}

/** Returns the faults of the compiled draft and those of the checks as one text, separated by `; `. */
function issueText(compiled: string, issues: readonly InputIssue[]): string | undefined {
  const known = compiled === '' ? [] : compiled.split('; ')
  // Both report missing and circular references, in their own words.
  const isKnown = ({ path, message }: InputIssue) =>
    known.some((text) => (path === '' ? text.includes(message) : text.startsWith(`${path} `)))
  const others = issues.filter((issue) => !isKnown(issue)).slice(0, issuesListedMax)
  return [...known, ...others.map(({ path, message }) => `${path} ${message}`)].join('; ') || undefined
}

type Outcome = Pick<NativeResponse, 'value' | 'variation' | 'errorCode'>

/** True if both results are equal for the client, even if different rules return them. */
function sameOutcome(before: Outcome | null, after: Outcome | null): boolean {
  const outcome = (response: Outcome | null) =>
    JSON.stringify([response?.value, response?.variation, response?.errorCode])
  return before !== null && outcome(before) === outcome(after)
}
