import { z } from 'zod'
import { keyCharactersMax, reportedCountsMax, reportedTimesMax } from '../../base/limits.ts'
import { evaluating } from '../../http/access/access.ts'
import { buildClientLabel } from '../../http/access/sender.ts'
import { newFlag } from '../../http/openapi/examples.ts'
import { instant, scopeQuery } from '../../http/schemas.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import { usageReportResponse } from './schemas.ts'

const reason = z.enum(['STATIC', 'TARGETING_MATCH', 'SPLIT', 'DEFAULT', 'DISABLED', 'ERROR'])

const reportBody = z.strictObject({
  client: z.string().min(1).max(keyCharactersMax).describe('A random ID that the client generates at startup'),
  sequence: z.int().min(0).describe('Increases with each report. The node ignores repeated reports'),
  counts: z
    .array(
      z.strictObject({
        flag: z.string().min(1).max(keyCharactersMax),
        variation: z
          .string()
          .nullish()
          .describe('Absent if the evaluation had no variation. `on (forced)` for an override'),
        reason,
        count: z.int().min(1).max(reportedTimesMax),
        from: instant.optional().describe('Informational only. The node uses the time of the request'),
        to: instant.optional(),
      }),
    )
    .min(1)
    .max(reportedCountsMax, `must be at most ${reportedCountsMax}: send the rest in another report`),
})

/**
 * Adds `POST /usage`, where clients with local evaluation report their counts. Their flags would otherwise look unused.
 */
export function usageReportsRoute(
  app: App,
  { catalog, meter, reports }: Pick<RouteServices, 'catalog' | 'meter' | 'reports'>,
): void {
  app.route({
    method: 'POST',
    url: '',
    config: {
      access: evaluating,
      operation: {
        tag: 'Usage',
        summary: "Report a client's local evaluations",
        example: {
          client: '2f1c9a7e',
          sequence: 1,
          counts: [{ flag: newFlag.key, variation: 'on', reason: 'TARGETING_MATCH', count: 12 }],
        },
        responses: { 202: usageReportResponse },
      },
    },
    schema: { querystring: scopeQuery, body: reportBody },
    async handler(request, reply) {
      const { client, sequence, counts } = request.body
      const isNew = await reports.take(`${request.caller?.id ?? ''}|${client}`, sequence)
      if (isNew) for (const one of counts) count(request.query, one, buildClientLabel(request))
      return reply.code(202).send({ counted: isNew })
    },
  })

  type Row = z.infer<typeof reportBody>['counts'][number]

  function count(scope: z.infer<typeof scopeQuery>, { flag: key, variation, reason, count }: Row, userAgent?: string) {
    const { namespace, environment } = scope
    const flag = catalog.ruleset.find(namespace, environment, key)
    if (!flag) return meter.countMissing({ namespace, environment, key }, count)
    // An invented variation could displace a real one.
    const variations = catalog.ruleset.flag(namespace, key)?.variations ?? {}
    const isKnown =
      variation && [variation, variation.replace(/ \(forced\)$/, '')].some((name) => Object.hasOwn(variations, name))
    meter.countReported(flag, { variation: isKnown ? variation : '', reason }, count, userAgent)
  }
}
