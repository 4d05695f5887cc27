import { z } from 'zod'
import { collectedBytesMax, keyCharactersMax, requestStepsMax } from '../../base/limits.ts'
import { nodeTime } from '../../base/node-time.ts'
import { forEachYielding, yieldEvery } from '../../base/pauses/yield-every.ts'
import type { Scope } from '../../base/scope.ts'
import type { TrackedOutcome } from '../../counters/outcome-observer.ts'
import { exposureEvent } from '../../evaluation/model/names.ts'
import { readingUnleash } from '../../http/access/access.ts'
import { resolveRequestScope } from '../../http/access/scope.ts'
import { buildClientLabel } from '../../http/access/sender.ts'
import { countReported, noteReport } from '../../http/compat/count-reported.ts'
import { vendorQuery } from '../../http/compat/scope-query.ts'
import { checkContext } from '../../http/evaluation/context.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'

export type CollectorDeps = Pick<RouteServices, 'catalog' | 'events' | 'keyUses' | 'meter' | 'outcomes'>

const body = z.looseObject({ events: z.array(z.unknown()).nullish() })

const name = z.string().min(1).max(keyCharactersMax)
const evaluated = z.object({
  kind: z.literal('feature').optional(),
  key: name,
  userKey: z.string().nullish(),
  variation: z.string().nullish(),
  default: z.boolean().nullish(),
})
const tracked = z.object({
  kind: z.literal('tracking'),
  key: z.string().min(1).max(256),
  userKey: z.string().nullish(),
  evaluationContext: z.looseObject({}).nullish(),
  trackingEventDetails: z.looseObject({ value: z.number().min(-1e15).max(1e15).optional().catch(undefined) }).nullish(),
})

/** The user in events of contexts without a targeting key. */
const noUser = 'undefined-targetingKey'
/** The variation in events if the application received its default value. */
const noVariation = 'SdkDefault'

/**
 * Adds `POST /v1/data/collector`, which receives evaluations and tracked events. Ignores invalid events, because a
 * provider sends a rejected batch again with all later events. Events count when they arrive: their times are in
 * seconds from some providers, and in milliseconds from others.
 */
export function collectorRoute(app: App, deps: CollectorDeps): void {
  const { catalog, events, outcomes } = deps

  app.route({
    method: 'POST',
    url: '/data/collector',
    config: { access: readingUnleash, undocumented: 'for the providers of GO Feature Flag' },
    schema: { querystring: vendorQuery, body },
    bodyLimit: collectedBytesMax,
    async handler(request, reply) {
      const scope = resolveRequestScope(request)
      noteReport(deps, 'goff', scope)
      const sent = request.body.events ?? []
      const counts = new Map<string, Map<string, number>>()
      const batch: TrackedOutcome[] = []
      let stepsLeft = requestStepsMax
      const track = (outcome: TrackedOutcome) => {
        stepsLeft -= outcomes.countSteps(outcome)
        if (stepsLeft >= 0) batch.push(outcome)
      }
      await forEachYielding(sent, (event) => {
        const feature = evaluated.safeParse(event)
        if (feature.success) {
          const { key, variation, userKey } = feature.data
          const served = feature.data.default || !variation || variation === noVariation ? '' : variation
          const ofFlag = counts.get(key) ?? new Map<string, number>()
          counts.set(key, ofFlag.set(served, (ofFlag.get(served) ?? 0) + 1))
          const isCompared = catalog.ruleset.find(scope.namespace, scope.environment, key)?.recordsExposure
          if (isCompared && served !== '' && userKey && userKey !== noUser)
            track({
              ...scope,
              event: exposureEvent,
              context: { targetingKey: userKey },
              exposure: { flag: key, variation: served },
            })
          return
        }
        const outcome = toOutcome(event, scope)
        if (!outcome) return
        track(outcome)
        const { value, context } = outcome
        events?.tracked({ ...outcome, value, subject: context.targetingKey, nowMs: nodeTime.wallMs() })
      })
      await yieldEvery(outcomes.track(batch, nodeTime.wallMs()))
      await forEachYielding([...counts], ([key, times]) => {
        const total = times.values().reduce((sum, count) => sum + count, 0)
        const countByVariation = (variations: object) => summed(times, variations)
        countReported(deps, scope, { key, total, countByVariation }, buildClientLabel(request))
      })
      // The providers treat 202 as an error.
      return reply.code(200).send({ ingestedContentCount: sent.length })
    },
  })
}

/** Counts unknown variations together, because a provider can send any text. */
function summed(times: ReadonlyMap<string, number>, variations: object): Map<string, number> {
  const known = new Map<string, number>()
  for (const [variation, count] of times) {
    const counted = Object.hasOwn(variations, variation) ? variation : ''
    known.set(counted, (known.get(counted) ?? 0) + count)
  }
  return known
}

function toOutcome(event: unknown, scope: Scope): TrackedOutcome | undefined {
  const { success, data } = tracked.safeParse(event)
  if (!success) return undefined
  const { key, userKey, evaluationContext, trackingEventDetails } = data
  const subject = userKey && userKey !== noUser ? { targetingKey: userKey } : {}
  try {
    const context = checkContext({ ...subject, ...evaluationContext })
    const value = trackingEventDetails?.value
    return { ...scope, event: key, context, ...(value !== undefined && { value }) }
  } catch {
    return undefined
  }
}
