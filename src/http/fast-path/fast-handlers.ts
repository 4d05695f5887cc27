import type { Catalog } from '../../catalog/ports.ts'
import { subjectWarning } from '../../evaluation/model/intended-names.ts'
import type { CompiledFlag } from '../../evaluation/ruleset/ruleset.ts'
import type { Caller } from '../access/callers.ts'
import { rulesetFor } from '../access/ruleset-for.ts'
import { contextFromQuery } from '../evaluation/context.ts'
import { evaluationHeaders, handleGet, handleOfrep, handlePost } from '../evaluation/flag-responses.ts'
import { contextOf, flagKeyOf, nativeRequest } from '../evaluation/native-evaluation.ts'
import { openBulk } from '../evaluation/ofrep-bulk.ts'
import { lacksContext, ofrepContext } from '../evaluation/ofrep-responses.ts'
import type { EvaluationMeter } from '../metering/evaluation-meter.ts'
import type { Scope } from '../schemas.ts'
import type { PageHeaders } from '../server/allow-browsers.ts'
import type { ConnectedClients } from '../stream/clients.ts'
import { knows } from '../writes/writing.ts'
import { bulkEvaluation } from './bulk-evaluation.ts'
import type { FastHandler } from './fast-router.ts'

/*
 * Fast handlers for common evaluations: the flag exists, a flag names the environment, and no error occurs. Otherwise
 * they return undefined or throw, and the handler of the route answers.
 */

export interface FastDeps {
  readonly catalog: Pick<Catalog, 'ruleset' | 'root'>
  readonly meter: Pick<EvaluationMeter, 'count' | 'countAll'>
  /**
   * True to leave flags that record exposures to the route. The route always answers them for browser keys, whose
   * subjects count less.
   */
  readonly leavesExposures?: boolean
}

export interface OfrepFastDeps extends FastDeps {
  /** Notes which clients poll. Worker threads have none, and leave polls to the main thread. */
  readonly clients?: Pick<ConnectedClients, 'polled'>
  readonly headersForPages: PageHeaders
  /**
   * Returns the token for the URL of the event stream, where clients cannot send a key. undefined if the node is open.
   */
  readonly streamToken: (caller: Caller | null) => string | undefined
}

/** Returns the flag, or undefined if only the route can answer. */
function usualFlag(deps: FastDeps, scope: Scope, caller: Caller | null, key: string): CompiledFlag | undefined {
  const flag = rulesetFor(deps.catalog.ruleset, caller).find(scope.namespace, scope.environment, key)
  if (flag?.environment !== scope.environment) return undefined
  // The flags that it depends on can also record exposures.
  const mayExpose = flag.recordsExposure || flag.asksFlags
  return mayExpose && (deps.leavesExposures || caller?.browser) ? undefined : flag
}

/** Answers `GET /flags/:key/evaluate`. */
export function usualGet(deps: FastDeps): FastHandler {
  return (usual) => {
    const { key, scope, query, caller } = usual
    const flag = usualFlag(deps, scope, caller, key)
    if (!flag) return undefined
    const { context, warning } = contextFromQuery(query)
    return handleGet(deps, flag, context, usual, warning)
  }
}

/** Answers `POST /evaluate`. */
export function usualPost(deps: FastDeps): FastHandler {
  return (usual) => {
    const { scope, body, caller } = usual
    const request = nativeRequest(body)
    const flag = usualFlag(deps, scope, caller, flagKeyOf(request))
    return flag && handlePost(deps, flag, contextOf(request), usual, request)
  }
}

/** Answers OFREP evaluations of one flag. */
export function usualOfrep(deps: OfrepFastDeps): FastHandler {
  return (usual) => {
    const { key, scope, headers, body, caller } = usual
    const flag = usualFlag(deps, scope, caller, key)
    if (!flag || lacksContext(body)) return undefined
    const response = handleOfrep(deps, flag, ofrepContext(body), usual, false)
    if ('failure' in response) return undefined
    Object.assign(response.headers, deps.headersForPages(headers.origin))
    return response
  }
}

/** Answers OFREP evaluations of all flags. */
export function usualOfrepBulk({
  catalog,
  clients,
  meter,
  leavesExposures,
  headersForPages,
  streamToken,
}: OfrepFastDeps): FastHandler {
  return ({ scope, headers, caller, body, address: ip }) => {
    const ruleset = rulesetFor(catalog.ruleset, caller)
    if (ruleset.environment(scope.namespace, scope.environment) !== scope.environment) return undefined
    const isPoll = headers['if-none-match'] !== undefined
    if (isPoll && (!clients || !ip)) return undefined
    const flags = bulkEvaluation(ruleset.all(scope.namespace, scope.environment))
    if (!flags || lacksContext(body) || (flags.recordsExposure && (leavesExposures || caller?.browser)))
      return undefined
    const context = ofrepContext(body)
    const asked = { scope, context, caller, headers, stale: false }
    const { bulk, etag } = openBulk({ catalog, streamToken }, asked)
    const json = knows({ headers }, etag) ? null : flags.answer(bulk, meter)
    if (json === undefined) return undefined
    if (isPoll && ip) {
      const contact = { ...scope, headers, ip, caller, asked: [{}, body] }
      const startedMs = performance.now()
      clients?.polled(contact, { kind: 'OpenFeature', isEvaluated: true, isUnchanged: json === null, startedMs })
    }
    const own = evaluationHeaders(bulk.root, subjectWarning(context))
    return { json, headers: { ...own, etag, ...headersForPages(headers.origin) } }
  }
}
