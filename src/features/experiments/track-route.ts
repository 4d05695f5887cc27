import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import type { InputFault } from '../../base/errors.ts'
import { faultsListedMax, keyCharactersMax, trackedEventsMax } from '../../base/limits.ts'
import { nodeTime } from '../../base/node-time.ts'
import { evaluating } from '../../http/access/access.ts'
import { checkContext } from '../../http/evaluation/context.ts'
import { warnOfEnvironment } from '../../http/evaluation/warnings.ts'
import { WorkBudget } from '../../http/evaluation/work-budget.ts'
import * as examples from '../../http/openapi/examples.ts'
import { context, type Scope, scopeQuery } from '../../http/schemas.ts'
import { toFlagsError } from '../../http/server/problem.ts'
import { parsed } from '../../http/server/zod-validator.ts'
import type { RouteServices } from '../../http/services.ts'
import { forEachInTurns } from '../../http/transport/in-turns.ts'
import type { App } from '../../http/types.ts'
import type { Tracked, TrackedOutcome } from './model/outcome-tracker.ts'
import { type TrackAnswer, trackAnswer } from './track-schemas.ts'

const name = z.string().min(1).max(256)

const trackedEvent = z.strictObject({
  event: name.describe('The name of the event in experiments'),
  context,
  value: z.number().min(-1e15).max(1e15).optional().describe('The amount, for metrics of the kind `value`'),
  at: z.iso
    .datetime({ offset: true })
    .optional()
    .describe('The time of the event. The node ignores it and uses the time of the request, because clocks differ'),
  exposure: z
    .strictObject({ flag: z.string().min(1).max(keyCharactersMax), variation: name })
    .optional()
    .describe('The served variation, from clients that evaluate locally'),
})
export type TrackedEvent = z.infer<typeof trackedEvent>

const trackBody = z.strictObject({
  batch: z.string().min(1).max(128).optional().describe('An id of the batch. Repeated batches count once'),
  events: z.array(z.unknown()).min(1).max(trackedEventsMax, `must be at most ${trackedEventsMax}`),
})

/** Only the node that accepted the batch knows the counts. */
const takenElsewhere: TrackAnswer = { taken: 0, unknownEvent: 0, notSplit: 0, malformed: 0, errors: [], repeated: true }

export type OutcomeParts = Pick<RouteServices, 'catalog' | 'events' | 'meter' | 'outcomes'>

/**
 * Prepares the outcomes of a request, and returns a function that counts them. Throws LIMIT_EXCEEDED before anything
 * counts, because a client repeats a rejected batch in smaller parts.
 */
export function prepareOutcomes(
  { catalog, outcomes, events, meter }: OutcomeParts,
  request: FastifyRequest,
  { namespace, environment }: Scope,
  sent: readonly Pick<TrackedEvent, 'event' | 'context' | 'value' | 'exposure'>[],
): () => Promise<Record<Tracked, number>> {
  const tracked = sent.map((event) => ({ ...event, namespace, environment }))
  const { trust } = meter.askerOf(request)
  const isCounted = trust?.counts(catalog.ruleset.environment(namespace, environment)) ?? true
  function track(outcome: TrackedOutcome, nowMs: number): Tracked {
    if (!isCounted || trust?.reports(outcome.event) === false) return 'unknownEvent'
    return outcomes.track(outcome, nowMs, trust && { decides: trust.decides(outcome.context) })
  }
  const work = new WorkBudget(request)
  for (const outcome of tracked) work.spendSteps(outcomes.stepsOf(outcome))
  return async () => {
    const counts: Record<Tracked, number> = { taken: 0, unknownEvent: 0, notSplit: 0 }
    await forEachInTurns(tracked, (outcome) => {
      const nowMs = nodeTime.wallMs()
      counts[track(outcome, nowMs)]++
      events?.tracked({ ...outcome, value: outcome.value, subject: outcome.context.targetingKey, nowMs })
    })
    return counts
  }
}

/** Adds `POST /track`, which receives the outcomes of subjects after an evaluation. */
export function trackRoute(
  app: App,
  parts: Pick<RouteServices, 'batches' | 'catalog' | 'claim' | 'events' | 'meter' | 'outcomes'>,
): void {
  const { batches, catalog, claim, meter } = parts

  app.route({
    method: 'POST',
    url: '',
    config: {
      access: evaluating,
      operation: {
        tag: 'Experiments',
        summary: 'Report events for experiments',
        body: trackBody.extend({ events: z.array(trackedEvent).min(1).max(trackedEventsMax) }),
        example: { events: [{ event: 'purchase', context: examples.context, value: 19.9 }] },
        answers: { 202: trackAnswer },
      },
    },
    schema: { querystring: scopeQuery, body: trackBody },
    async handler(request, reply) {
      const { batch, events: sent } = request.body
      const { namespace, environment } = request.query
      warnOfEnvironment(reply, meter, request.query, catalog.ruleset.environment(namespace, environment))
      const errors: InputFault[] = []
      const read = sent.flatMap((event, index) => readEvent(event, index, errors) ?? [])
      const count = prepareOutcomes(parts, request, request.query, read)
      const take = async (): Promise<TrackAnswer> => {
        const counts = await count()
        return { ...counts, malformed: sent.length - read.length, errors: errors.slice(0, faultsListedMax) }
      }
      const sender = [request.caller?.id, namespace, environment]
      const name = JSON.stringify([...sender, batch])
      const takeFirst = async () => ((await claim(`track|${name}`, 0)) ? take() : takenElsewhere)
      return reply.code(202).send(await (batch === undefined ? take() : batches.once(name, takeFirst)))
    },
  })
}

/**
 * Parses one event of a batch. For a malformed one, adds the reason to `errors` and returns undefined. The other events
 * still count.
 */
export function readEvent(event: unknown, index: number, errors: InputFault[] = []): TrackedEvent | undefined {
  try {
    const read = parsed(trackedEvent, event)
    checkContext(read.context)
    return read
  } catch (error) {
    const { faults = [], message } = toFlagsError(error)
    const found = faults.length > 0 ? faults : [{ path: '', message }]
    errors.push(...found.map((fault) => ({ ...fault, path: `events[${index}].${fault.path}` })))
    return undefined
  }
}
