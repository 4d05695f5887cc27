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
    omitted: z.array(z.object({ key: z.string(), format: z.enum(vendorFormats), reason: z.string() })),
  })

/**
 * Adds `GET /export/omitted`, which lists the flags that the formats of other servers cannot express. Their clients
 * return the default of the caller for them.
 */
export function omittedRoute(app: App, { translations }: Pick<RouteServices, 'translations'>): void {
  app.route({
    method: 'GET',
    url: '/export/omitted',
    config: {
      access: explaining,
      operation: {
        tag: 'Flags',
        summary: 'List the flags that third-party SDKs cannot use, and why',
        responses: { 200: omittedFlags },
      },
    },
    schema: { querystring: query },
    async handler(request) {
      const { namespace, environment, format, key: wanted } = request.query
      const omitted: { key: string; format: string; reason: string }[] = []
      for (const known of translations.formats) {
        const { name } = known
        if (format !== undefined && name !== format) continue
        const { missing } = await translations.in(known).of({ namespace, environment })
        for (const [flag, reason] of missing)
          if (wanted === undefined || flag === wanted) omitted.push({ key: flag, format: name, reason })
      }
      return { omitted }
    },
  })
}
