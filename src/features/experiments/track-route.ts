import { z } from 'zod'
import type { InputIssue } from '../../base/errors.ts'
import { issuesListedMax, trackedEventsMax } from '../../base/limits.ts'
import { evaluating } from '../../http/access/access.ts'
import type { RecentBatches } from '../../http/evaluation/repeated-reports.ts'
import { prepareOutcomes, readEvent, trackedEvent } from '../../http/evaluation/tracked-events.ts'
import { warnOfEnvironment } from '../../http/evaluation/warnings.ts'
import * as examples from '../../http/openapi/examples.ts'
import { scopeQuery } from '../../http/schemas.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import { type TrackResponse, trackResponse } from './track-schemas.ts'

const trackBody = z.strictObject({
  batch: z.string().min(1).max(128).optional().describe('A unique batch ID, so that retries are only counted once'),
  events: z.array(z.unknown()).min(1).max(trackedEventsMax, `must be at most ${trackedEventsMax}`),
})

/** Only the node that accepted the batch knows the counts. */
const takenElsewhere: TrackResponse = {
  taken: 0,
  unknownEvent: 0,
  notSplit: 0,
  malformed: 0,
  errors: [],
  repeated: true,
}

/** Adds `POST /track`, which receives the outcomes of subjects after an evaluation. */
export function trackRoute(
  app: App,
  deps: Pick<RouteServices, 'catalog' | 'claim' | 'events' | 'meter' | 'outcomes'>,
  batches: RecentBatches<TrackResponse>,
): void {
  const { catalog, claim, meter } = deps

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
        responses: { 202: trackResponse },
      },
    },
    schema: { querystring: scopeQuery, body: trackBody },
    async handler(request, reply) {
      const { batch, events: sent } = request.body
      const { namespace, environment } = request.query
      warnOfEnvironment(reply, meter, request.query, catalog.ruleset.environment(namespace, environment))
      const errors: InputIssue[] = []
      const read = sent.flatMap((event, index) => readEvent(event, index, errors) ?? [])
      const count = prepareOutcomes(deps, request, request.query, read)
      const take = async (): Promise<TrackResponse> => {
        const counts = await count()
        return { ...counts, malformed: sent.length - read.length, errors: errors.slice(0, issuesListedMax) }
      }
      const sender = [request.caller?.id, namespace, environment]
      const name = JSON.stringify([...sender, batch])
      const takeFirst = async () => ((await claim(`track|${name}`, 0)) ? take() : takenElsewhere)
      return reply.code(202).send(await (batch === undefined ? take() : batches.once(name, takeFirst)))
    },
  })
}
