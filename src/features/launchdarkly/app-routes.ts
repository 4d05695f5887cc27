import type { FastifyReply, FastifyRequest } from 'fastify'
import { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { isObject } from '../../base/is-object.ts'
import type { EvaluationContext } from '../../evaluation/model/model.ts'
import { parseExactly } from '../../evaluation/model/values/whole-numbers.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { evaluatingByKeyId } from '../../http/access/access.ts'
import { createAppRoute } from '../../http/compat/app-routes.ts'
import { vendorQuery } from '../../http/compat/scope-query.ts'
import type { ClientRequest, ClientRoute } from '../../http/evaluation/client-route.ts'
import { checkContext } from '../../http/evaluation/context.ts'
import { convertContext } from './contexts.ts'
import { type EvaluatedDeps, evaluatedDocument } from './evaluated-flags.ts'
import { sdkConfig } from './sdk-config.ts'

/** `basis` is the state that an SDK with the newer protocol (FDv2) has. */
const querystring = vendorQuery.extend({
  withReasons: z.enum(['true', 'false']).optional(),
  basis: z.string().optional(),
})
export const clientRoute = {
  config: sdkConfig(evaluatingByKeyId),
  schema: { querystring },
  onRequest: readBodyAsJson,
}

/** Ignores the media type of a context, because the SDK for iOS sends none. Such a request changes nothing. */
function readBodyAsJson({ method, headers }: FastifyRequest, _reply: FastifyReply, done: () => void): void {
  if (method === 'POST' || method === 'REPORT') headers['content-type'] = 'application/json'
  done()
}

/** SDKs in browsers send the id of their key in the path, and SDKs in apps send the key in a header. */
const stems = ['/ld/sdk/evalx/:id', '/ld/msdk/evalx']
/** Older SDKs send a user instead of a context. */
const ends = [
  ['GET', '/contexts/*'],
  ['GET', '/users/*'],
  ['REPORT', '/context'],
  ['REPORT', '/user'],
] as const

export const corsMethods = 'GET, POST, REPORT'

export const launchDarklyAppRoutes: readonly ClientRoute[] = stems.flatMap((stem) =>
  ends.map(([method, end]) =>
    createAppRoute({
      ...clientRoute,
      method,
      url: stem + end,
      corsMethods,
      readContext,
      selectFormat: (ruleset, request) => evaluatedDocument(readEvaluatedDeps(ruleset, request)),
    }),
  ),
)

export function readEvaluatedDeps(
  ruleset: Ruleset,
  { scope, query }: Pick<ClientRequest, 'scope' | 'query'>,
): EvaluatedDeps {
  const { withReasons } = query as z.infer<typeof querystring>
  return { ruleset, scope, withReasons: withReasons === 'true' }
}

/** Reads the context from base64url in the URL, or from the body. */
export function readContext({ params, body }: Pick<FastifyRequest, 'params' | 'body'>): EvaluationContext {
  const { '*': encoded } = params as { readonly '*'?: string }
  const sent = encoded === undefined ? body : decoded(encoded)
  if (!isObject(sent)) throw new FlagsError('MALFORMED', 'The context must be a JSON object, in URLs as base64url.')
  return checkContext(convertContext(sent))
}

function decoded(text: string): unknown {
  try {
    return parseExactly(Buffer.from(text, 'base64url').toString())
  } catch {
    return undefined
  }
}
