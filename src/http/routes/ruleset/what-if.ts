import { z } from 'zod'
import { withSalt } from '../../../authoring/edits/renamed.ts'
import { scheduleWarnings } from '../../../authoring/warnings/schedule-warnings.ts'
import { newWarnings } from '../../../authoring/warnings/warning.ts'
import type { InputIssue } from '../../../base/errors.ts'
import { isObject } from '../../../base/is-object.ts'
import { batchRequestsMax, issuesListedMax } from '../../../base/limits.ts'
import { nodeTime } from '../../../base/node-time.ts'
import type { Steps } from '../../../base/pauses/steps.ts'
import type { Permissions } from '../../../catalog/audit-log/permissions.ts'
import { brokenBy } from '../../../catalog/model/broken-dependents.ts'
import { findNewKey } from '../../../catalog/model/former-definition.ts'
import type { Catalog } from '../../../catalog/ports.ts'
import { namedByDefinition, namedByPatch, removesVariation } from '../../../catalog/writes/declared-environments.ts'
import { intentOfDefinition, intentOfPatch } from '../../../catalog/writes/stops/intent.ts'
import type { EvaluationContext } from '../../../evaluation/model/model.ts'
import { flagDocumentSchema, flagKeySchema } from '../../../evaluation/model/schema.ts'
import { explaining } from '../../access/access.ts'
import { actorOf } from '../../access/guard.ts'
import { checkContext } from '../../evaluation/context.ts'
import { type NativeResponse, responseOf, withDefault } from '../../evaluation/native-evaluation.ts'
import { warnOfEnvironment } from '../../evaluation/warnings.ts'
import { WorkBudget } from '../../evaluation/work-budget.ts'
import * as examples from '../../openapi/examples.ts'
import { invalid, missing } from '../../openapi/operation.ts'
import { context, scopeQuery } from '../../schemas.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'
import { followRename } from '../../writes/follow-rename.ts'
import { approvalOf, sendJson } from '../../writes/writing.ts'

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

type WhatIfDeps = Pick<RouteServices, 'catalog' | 'meter' | 'warningCollector'>

/** Adds `POST /whatif`, which finds the contexts for which a draft changes the result. */
export function whatIfRoute(app: App, { catalog, meter, warningCollector }: WhatIfDeps): void {
  const { ruleset } = catalog

  app.route({
    method: 'POST',
    url: '/whatif',
    config: {
      access: explaining,
      operation: {
        tag: 'Evaluation',
        summary: 'Compare the evaluations of a draft and the stored flag',
        body: z.strictObject({ flag: flagDocumentSchema.partial({ key: true }).optional(), ...patched, contexts }),
        example: { flag: examples.newFlag, contexts: [examples.context] },
        errorResponses: { ...missing, ...invalid },
        responses: { 200: 'whatIf' },
      },
    },
    schema: { querystring: scopeQuery, body: whatIfBody },
    async handler(request, reply) {
      const { namespace, environment } = request.query
      const { flag, patch } = request.body
      const key = request.body.key && followRename(reply, catalog, namespace, request.body.key)
      const { definition, ignored } =
        key === undefined
          ? draftOf(catalog, namespace, flag, request.view)
          : catalog.flags.draft(namespace, { key, patch }, request.view)
      // `environment` selects the evaluations, so the top level of a patch means `default`.
      const place = { namespace, environment: 'default', view: request.view }
      const intent =
        key === undefined
          ? { ...intentOfDefinition(flag), named: namedByDefinition(flag) }
          : {
              ...intentOfPatch(patch),
              named: removesVariation(patch) ? undefined : namedByPatch(ruleset, place, patch),
            }
      const preview = await catalog.flags.preview(definition, {
        actor: actorOf(request),
        approval: approvalOf(request),
        view: request.view,
        intentOf: () => intent,
      })
      const adjusted = preview.adjusted ?? definition
      const draft = ruleset.draft(adjusted, environment)
      const stored = ruleset.find(namespace, environment, definition.key)
      const held = ruleset.flag(definition.namespace, definition.key)
      reply.header('flags-version', catalog.root())
      warnOfEnvironment(reply, meter, request.query, draft.environment)
      const nowMs = nodeTime.wallMs()

      function ask(flag: typeof draft | undefined, context: EvaluationContext): Omit<NativeResponse, 'version'> | null {
        if (!flag) return null
        const { version: _, ...response } = withDefault(responseOf(flag, context, { nowMs, explain: false }), undefined)
        return response
      }

      const work = new WorkBudget(request)
      const results: string[] = []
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
          results.push(result)
          yield
        }
      }
      await work.run(compareContexts())
      // A schedule that has ended as planned is no mistake.
      const known = held ? scheduleWarnings(request.view.flag(held), nodeTime.wallMs()) : []
      const { faults, approvals } = preview
      const warnings = [
        ...preview.warnings,
        ...(held ? brokenBy(ruleset, held, definition, request.view) : []),
        ...ignored.filter(({ path }) => request.view.seesPath(path)),
        ...newWarnings(await warningCollector.ofDraft({ value: adjusted, former: held }, request.view), () => known),
      ]
      const rest = JSON.stringify({
        key: definition.key,
        changed,
        fault: issueText(draft.fault, faults),
        ...(warnings.length > 0 && { warnings }),
        ...(approvals.length > 0 && { approvals }),
      })
      return sendJson(reply, `${rest.slice(0, -1)},"results":[${results.join()}]}`)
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

/** Parses a whole definition. As with `PUT`, one for a former key defines the renamed flag. */
function draftOf({ flags, ruleset }: Catalog, namespace: string, body: unknown, view: Permissions) {
  const key = isObject(body) && findNewKey(ruleset, namespace, body.key, body)
  if (!key) return flags.draft(namespace, { body }, view)
  const { definition, ignored } = flags.draft(namespace, { body: { ...body, key } }, view)
  return { definition: withSalt(definition, String(body.key)), ignored }
}
