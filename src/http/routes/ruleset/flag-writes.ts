import { z } from 'zod'
import { withSalt } from '../../../authoring/edits/renamed.ts'
import { isObject } from '../../../base/is-object.ts'
import { environmentPatch, environmentReplaced, viewedIn } from '../../../catalog/model/environment-writes.ts'
import { findNewKey } from '../../../catalog/model/former-definition.ts'
import type { Catalog } from '../../../catalog/ports.ts'
import type { WarnOfWrite } from '../../../catalog/warnings/change-warnings.ts'
import {
  environmentOfWrite,
  namedByDefinition,
  namedByPatch,
  removesVariation,
  requireEnvironment,
} from '../../../catalog/writes/declared-environments.ts'
import {
  intentOfDefinition,
  intentOfPatch,
  isSwitchOff,
  type SwitchIntent,
} from '../../../catalog/writes/stops/intent.ts'
import { patchIn } from '../../../evaluation/model/effective-settings.ts'
import type { FlagDefinition } from '../../../evaluation/model/model.ts'
import { flagDocumentSchema, flagKeySchema } from '../../../evaluation/model/schema.ts'
import { writing } from '../../access/access.ts'
import * as examples from '../../openapi/examples.ts'
import { ifMatch, invalid, missing, patchBody, stale } from '../../openapi/operation.ts'
import { key, keyParams, trueOrFalse, writeQuery } from '../../schemas.ts'
import type { App } from '../../types.ts'
import { followRename } from '../../writes/follow-rename.ts'
import { sendWritten, writeOptions } from '../../writes/writing.ts'

export const flagWriteQuery = writeQuery.extend({
  environment: key.optional().describe('Change only the settings of this environment'),
})

/** The query of routes that apply merge patches. */
export const flagPatchQuery = flagWriteQuery.extend({
  hold: trueOrFalse.describe(
    'With `enabled: false`: a held stop. Rollouts stop, and only a write that asks to turn this flag on ends it',
  ),
})

export interface FlagWriteDeps {
  readonly catalog: Catalog
  readonly warn: WarnOfWrite<FlagDefinition>
}

/** Adds the routes that replace or change a flag, whole or in one environment. */
export function flagWriteRoutes(app: App, { catalog, warn }: FlagWriteDeps): void {
  const { flags, ruleset } = catalog
  const schema = { params: keyParams, querystring: flagWriteQuery, body: z.unknown() }

  app.route({
    method: 'PUT',
    url: '/flags/:key',
    config: {
      access: writing,
      operation: {
        tag: 'Flags',
        summary: 'Replace or create a flag',
        params: z.object({ key: flagKeySchema }),
        headers: ifMatch,
        body: flagDocumentSchema.partial({ key: true }),
        example: examples.flag,
        errorResponses: { 404: 'The flag does not exist. Only with `environment`', ...stale, ...invalid },
        responses: { 200: 'flag', 201: 'flag' },
      },
    },
    schema,
    async handler(request, reply) {
      const { query, params, body, view } = request
      const { namespace } = query
      const environment = viewedIn(body, query.environment)
      const intent = environment === undefined ? intentOfDefinition(body) : intentIn(environment, body)
      const named =
        environment === undefined
          ? namedByDefinition(body)
          : requireEnvironment(ruleset, { namespace, environment, view })
      const options = { ...writeOptions(request, query), intentOf: () => ({ ...intent, named }) }
      if (environment !== undefined) {
        const key = followRename(reply, catalog, namespace, params.key)
        const written = await flags.revise(namespace, key, environmentReplaced(environment, body), options)
        return sendWritten(reply, written, warn, environment)
      }
      if (
        isObject(body) &&
        (body.key ?? params.key) === params.key &&
        findNewKey(ruleset, namespace, params.key, body)
      ) {
        const key = followRename(reply, catalog, namespace, params.key)
        const next = () => withSalt(flags.draft(namespace, { body: { ...body, key } }, view).definition, params.key)
        return sendWritten(reply, await flags.revise(namespace, key, next, options), warn)
      }
      const written = await (view.environments && flags.get(namespace, params.key)
        ? flags.revise(namespace, params.key, () => body, options)
        : flags.put(namespace, params.key, body, options))
      return sendWritten(reply, written, warn)
    },
  })

  app.route({
    method: 'PATCH',
    url: '/flags/:key',
    config: {
      access: writing,
      isSwitchOff,
      operation: {
        tag: 'Flags',
        summary: 'Change properties of a flag',
        headers: ifMatch,
        body: patchBody,
        example: { enabled: false },
        errorResponses: { ...missing, ...stale, ...invalid },
        responses: { 200: 'flag' },
      },
    },
    schema: { ...schema, querystring: flagPatchQuery },
    async handler(request, reply) {
      const { query, view } = request
      const { namespace } = query
      const environment = environmentOfWrite(ruleset, { ...query, view }, [request.body])
      const patch = environmentPatch(environment, request.body)
      const named = removesVariation(patch) ? undefined : namedByPatch(ruleset, { namespace, environment, view }, patch)
      const options = { ...writeOptions(request, query), intentOf: () => ({ ...intentOfPatch(patch, query), named }) }
      const key = followRename(reply, catalog, namespace, request.params.key)
      const written = await flags.patch(namespace, key, patch, options)
      return sendWritten(reply, written, warn, environment)
    },
  })
}

/** Returns the intent of the settings of one environment. */
function intentIn(environment: string, settings: unknown): SwitchIntent {
  if (!isObject(settings)) return {}
  const patch = patchIn(environment, { enabled: settings.enabled })
  // The flag as seen in an environment also shows what it inherits.
  return settings.environment === undefined
    ? intentOfPatch(patch)
    : intentOfDefinition({ ...patch, version: settings.version })
}
