import { z } from 'zod'
import type { Evaluation, EvaluationContext } from '../../evaluation/model/model.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { evaluatingOfrep } from '../../http/access/access.ts'
import { restrictRuleset } from '../../http/access/restrict-ruleset.ts'
import type { AppRoute, EvaluatedDocument } from '../../http/compat/app-routes.ts'
import { createAppRoute } from '../../http/compat/app-routes.ts'
import { vendorQuery } from '../../http/compat/scope-query.ts'
import type { ClientRequest, ClientRoute } from '../../http/evaluation/client-route.ts'
import { checkContext } from '../../http/evaluation/context.ts'
import type { Query } from '../../http/query.ts'
import { tagsToNotes } from './model/feature-tags.ts'
import { resultOfEvaluation } from './model/variant-result.ts'

/** Unleash Edge also offers the second path. */
export const frontendPrefixes = ['/api/frontend', '/api/proxy']

export const frontendConfig = {
  access: evaluatingOfrep,
  client: 'Unleash SDK',
  undocumented: 'for the SDKs of Unleash',
} as const

/** SDKs send the fields in a member `context`. Other clients send them directly, as in a URL. */
const body = z.looseObject({ context: z.looseObject({}).optional() }).optional()

/** `GET` and `POST /api/frontend` return the flags that are on, and `/api/frontend/all` returns all. */
export const unleashAppRoutes: readonly ClientRoute[] = frontendPrefixes.flatMap((prefix) =>
  [false, true]
    .flatMap((wantsAll): AppRoute[] => {
      const route = {
        url: wantsAll ? `${prefix}/all` : prefix,
        config: frontendConfig,
        readQuery: withEnvironmentAsField,
        readContext,
        selectFormat: (ruleset: Ruleset, request: ClientRequest) => selectFormat(ruleset, request, wantsAll),
      }
      return [
        { ...route, method: 'GET', schema: { querystring: vendorQuery } },
        { ...route, method: 'POST', schema: { querystring: vendorQuery, body } },
      ]
    })
    .map(createAppRoute),
)

/**
 * Treats the query parameter `environment` as a field of the context. Every SDK sends it as `default`, and the key
 * determines the environment of the flags.
 */
export function withEnvironmentAsField(query: Query): Query {
  if (query.environment === undefined) return query
  const { environment, ...others } = query
  return { ...others, 'properties[environment]': environment }
}

function selectFormat(all: Ruleset, { caller, scope }: ClientRequest, wantsAll: boolean): EvaluatedDocument {
  const ruleset = restrictRuleset(all, caller)
  return {
    name: wantsAll ? 'unleash all' : 'unleash enabled',
    ruleset,
    serializeFlag({ key }, evaluation) {
      const toggle = toToggle(key, evaluation, ruleset.flag(scope.namespace, key)?.tags)
      return toggle.enabled || wantsAll ? JSON.stringify(toggle) : undefined
    },
    envelope: ['{"toggles":[', ']}'],
  }
}

export function toToggle(name: string, evaluation: Evaluation, tags: readonly string[] | undefined) {
  const response = resultOfEvaluation(evaluation)
  const { enabled } = response
  const variant = response.enabled ? response.variant : undefined
  // Old and new SDKs use different names for the same value.
  const told = {
    ...(variant ?? { name: 'disabled' }),
    enabled: variant !== undefined,
    feature_enabled: enabled,
    featureEnabled: enabled,
  }
  return { name, enabled, variant: told, impressionData: tagsToNotes(tags).impressionData }
}

/** Reads the context from the query and the body. Throws MALFORMED. */
export function readContext(request: ClientRequest): EvaluationContext {
  const { address, caller, scope, query } = request
  const sent = request.body as z.infer<typeof body>
  const fields = parseQueryFields(query as Query)
  fields.remoteAddress ??= address
  // As in Unleash, a key for an environment overrides this field of the query.
  if (caller?.environments) fields.environment = scope.environment
  return checkContext(convertContext(Object.assign(fields, sent?.context ?? sent)))
}

/**
 * Parses a query such as `userId=7&properties[plan]=pro` to the context of an SDK. Other parameters are attributes too.
 */
function parseQueryFields(query: Query): Record<string, unknown> {
  const fields: Record<string, unknown> = {}
  for (const parameter in query) {
    const name = /^properties\[(.+)\]$/.exec(parameter)?.[1] ?? parameter
    // An assignment would change the prototype. Bodies omit this name too.
    if (parameter !== 'namespace' && name !== '__proto__') fields[name] = query[parameter]
  }
  return fields
}

/** Converts the context of an SDK: properties become attributes, and the user becomes the subject. */
function convertContext(fields: Record<string, unknown>): EvaluationContext {
  const { userId, properties } = fields
  const context: Record<string, unknown> = typeof properties === 'object' ? { ...properties } : {}
  for (const name in fields) {
    const value = fields[name]
    if (name !== 'userId' && name !== 'properties' && value !== undefined && value !== null) context[name] = value
  }
  if (userId !== undefined && userId !== null) context.targetingKey = String(userId)
  return context
}
