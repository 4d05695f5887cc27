import { createGunzip } from 'node:zlib'
import type { preParsingHookHandler } from 'fastify'
import { z } from 'zod'
import { isObject } from '../../base/is-object.ts'
import { reportedEventsBytesMax, reportedTimesMax, requestStepsMax } from '../../base/limits.ts'
import { forEachYielding } from '../../base/pauses/yield-every.ts'
import type { Scope } from '../../base/scope.ts'
import type { Json } from '../../evaluation/model/model.ts'
import type { Access } from '../../http/access/access.ts'
import { resolveRequestScope } from '../../http/access/scope.ts'
import { buildClientLabel } from '../../http/access/sender.ts'
import { countReported, noteReport } from '../../http/compat/count-reported.ts'
import { vendorQuery } from '../../http/compat/scope-query.ts'
import { RecentBatches } from '../../http/evaluation/repeated-reports.ts'
import { prepareOutcomes, type SentOutcome } from '../../http/evaluation/tracked-events.ts'
import { stepsPerItem } from '../../http/evaluation/work-budget.ts'
import type { RouteServices } from '../../http/services.ts'
import { onClose } from '../../http/transport/on-close.ts'
import type { App } from '../../http/types.ts'
import { extractOutcomes } from './reported-events.ts'
import { sdkConfig } from './sdk-config.ts'

const isTimes = (value: unknown): value is number =>
  Number.isInteger(value) && Number(value) >= 0 && Number(value) <= reportedTimesMax

/** Evaluations of one flag with one variation. `variation` is missing if the caller's default was used. */
interface Counter {
  readonly variation?: number | null
  readonly count: number
}

function isCounter(value: unknown): value is Counter {
  return isObject(value) && isTimes(value.count) && Number.isInteger(value.variation ?? 0)
}

/** Returns the counters by flag in a `summary` event. Ignores malformed ones. */
function* readCounters({ features }: Readonly<Record<string, unknown>>): Generator<readonly [string, Counter[]]> {
  for (const [key, feature] of Object.entries(isObject(features) ? features : {})) {
    const counters = isObject(feature) && Array.isArray(feature.counters) ? feature.counters : []
    yield [key, counters.filter(isCounter)]
  }
}

/** Returns the counters by flag of single `feature` events. */
function summarizeEvents(events: readonly Readonly<Record<string, unknown>>[]): Map<string, Counter[]> {
  const flags = new Map<string, Counter[]>()
  for (const { kind, key, variation } of events) {
    const counter = { variation, count: 1 }
    if (kind !== 'feature' || typeof key !== 'string' || !isCounter(counter)) continue
    const counters = flags.get(key) ?? []
    flags.set(key, counters)
    counters.push(counter)
  }
  return flags
}

/** A UUID, which is the same if an SDK sends a batch again. */
const idCharactersMax = 64

export type EventDeps = Pick<
  RouteServices,
  'catalog' | 'claim' | 'events' | 'keyUses' | 'logger' | 'meter' | 'outcomes'
>

/**
 * Adds the routes at which SDKs report events. Evaluation counts are usage. The others are exposures and outcomes as in
 * `POST /track`.
 */
export function eventRoutes(app: App, urls: readonly string[], access: Access, deps: EventDeps): void {
  const config = { ...sdkConfig(access), reports: true } as const
  const batches = new RecentBatches<void>()

  /** Omits the last events of a batch that takes too much work, because SDKs do not send smaller ones. */
  function affordable(outcomes: readonly SentOutcome[], scope: Scope): readonly SentOutcome[] {
    let steps = 0
    let end = 0
    for (const outcome of outcomes) {
      steps += deps.outcomes.countSteps({ ...scope, ...outcome }) + stepsPerItem
      if (steps > requestStepsMax) break
      end++
    }
    if (end === outcomes.length) return outcomes
    deps.logger.warn({ dropped: outcomes.length - end }, 'dropped events of a launchdarkly sdk that take too much work')
    return outcomes.slice(0, end)
  }

  function countSummary(
    scope: Scope,
    summary: Iterable<readonly [string, Counter[]]>,
    userAgent?: string,
  ): Promise<void> {
    return forEachYielding(summary, ([key, counters]) => {
      const total = counters.reduce((sum, { count }) => sum + count, 0)
      const countByVariation = (variations: Readonly<Record<string, Json>>) => {
        const names = Object.keys(variations)
        return counters.map(({ variation, count }) => [names[variation ?? -1] ?? '', count] as const)
      }
      countReported(deps, scope, { key, total, countByVariation }, userAgent)
    })
  }

  for (const url of urls) {
    app.route({
      method: 'POST',
      url,
      config,
      bodyLimit: reportedEventsBytesMax,
      preParsing: unpack,
      schema: { querystring: vendorQuery, body: z.unknown() },
      async handler(request, reply) {
        const scope = resolveRequestScope(request)
        noteReport(deps, 'launchdarkly', scope)
        const events = [request.body].flat().filter(isObject)
        const findVariations = (key: string) => deps.catalog.ruleset.flag(scope.namespace, key)?.variations ?? {}
        // The SDK for PHP sends each evaluation as an event, and no summary.
        const isUnsummarized = request.headers['x-launchdarkly-unsummarized'] !== undefined
        const count = async () => {
          const outcomes = affordable(extractOutcomes(events, findVariations, isUnsummarized), scope)
          await prepareOutcomes(deps, request, scope, outcomes)()
          const summaries = events.filter(({ kind }) => kind === 'summary').map(readCounters)
          for (const summary of isUnsummarized && summaries.length === 0 ? [summarizeEvents(events)] : summaries)
            await countSummary(scope, summary, buildClientLabel(request))
        }
        const { 'x-launchdarkly-payload-id': id } = request.headers
        const name = JSON.stringify([request.caller?.id, scope.namespace, scope.environment, id])
        const countFirst = async () => ((await deps.claim(`launchdarkly|${name}`, 0)) ? count() : undefined)
        await (typeof id === 'string' && id.length <= idCharactersMax ? batches.once(name, countFirst) : count())
        return reply.code(202).send()
      },
    })
  }
}

/** Decompresses a body, because SDKs can send events with gzip. Its reader limits the size. */
const unpack: preParsingHookHandler = ({ headers, answer }, _reply, payload, done) => {
  if (headers['content-encoding'] !== 'gzip') {
    done(null, payload)
    return
  }
  delete headers['content-encoding']
  delete headers['content-length']
  const unpacked = createGunzip()
  payload.once('error', (error) => unpacked.destroy(error)).pipe(unpacked)
  if (answer) onClose(answer, () => unpacked.destroy())
  // An unread rest of the request could prevent the client from receiving the error.
  unpacked.once('close', () => payload.resume())
  done(null, unpacked)
}
