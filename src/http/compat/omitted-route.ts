import { z } from 'zod'
import { vendorFormats } from '../../base/document-formats.ts'
import { flagKeySchema } from '../../evaluation/model/schema.ts'
import { explaining } from '../access/access.ts'
import { scopeQuery } from '../schemas.ts'
import type { RouteServices } from '../services.ts'
import type { App } from '../types.ts'

const query = scopeQuery.extend({
  format: z.enum(vendorFormats).optional().describe('Only this format; all of them when left out'),
  key: flagKeySchema.optional().describe('Only this flag'),
})
const omittedFlags = () =>
  z.object({
    omitted: z.array(
      z.object({
        key: z.string(),
        format: z.enum(vendorFormats),
        reason: z.string(),
        approximated: z
          .literal(true)
          .optional()
          .describe('SDKs receive the closest form that gives the feature to nobody extra'),
      }),
    ),
  })

/**
 * Adds `GET /export/omitted`, which lists the flags that vendor formats cannot express. Those vendors' SDKs get an
 * approximation, or else return the caller's default.
 */
export function omittedRoute(app: App, { translations }: Pick<RouteServices, 'translations'>): void {
  app.route({
    method: 'GET',
    url: '/export/omitted',
    config: {
      access: explaining,
      operation: {
        tag: 'Flags',
        summary: 'List the flags that third-party SDKs cannot evaluate exactly, and why',
        responses: { 200: omittedFlags },
      },
    },
    schema: { querystring: query },
    async handler(request) {
      const { namespace, environment, format, key: wanted } = request.query
      const omitted: { key: string; format: string; reason: string; approximated?: true }[] = []
      for (const known of translations.formats) {
        const { name } = known
        if (format !== undefined && name !== format) continue
        const { missing, items } = await translations.in(known).of({ namespace, environment })
        for (const [flag, reason] of missing)
          if (wanted === undefined || flag === wanted)
            omitted.push({ key: flag, format: name, reason, ...(items.has(flag) && { approximated: true }) })
      }
      return { omitted }
    },
  })
}
