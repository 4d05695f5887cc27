import { hash } from 'node:crypto'
import { z } from 'zod'
import { importedAtOnceMax } from '../../base/limits.ts'
import { readingUnleash } from '../../http/access/access.ts'
import { resolveRequestScope } from '../../http/access/scope.ts'
import { addWarning } from '../../http/add-warning.ts'
import { createOmittedFlagsReporter } from '../../http/compat/omitted-flags.ts'
import type { PolledDeps } from '../../http/compat/polled-deps.ts'
import { vendorQuery } from '../../http/compat/scope-query.ts'
import { revalidated } from '../../http/server/cache-control.ts'
import { matchesIfNoneMatch, toWeakEtag } from '../../http/server/etag.ts'
import { jsonMapParts } from '../../http/server/response-cache.ts'
import type { App } from '../../http/types.ts'
import { goffFormat } from './sdk-format.ts'

const body = z.looseObject({ flags: z.array(z.string()).max(importedAtOnceMax).nullish() }).nullish()

/**
 * Adds `POST /v1/flag/configuration`, which providers poll. It returns the requested flags, or all. `Last-Modified`
 * would be wrong: one provider ignores an older configuration, and nodes can differ.
 */
export function configurationRoute(app: App, { documents, logger, sdkUses, translations }: PolledDeps): void {
  const reportOmitted = createOmittedFlagsReporter(
    (fields) => logger.warn(fields, 'omitted flags that go feature flag does not support'),
    (scope) => sdkUses.note('goff', scope),
  )

  app.route({
    method: 'POST',
    url: '/flag/configuration',
    config: { access: readingUnleash, client: 'GO Feature Flag', undocumented: 'for the providers of GO Feature Flag' },
    schema: { querystring: vendorQuery, body },
    async handler(request, reply) {
      const scope = resolveRequestScope(request)
      const translation = await translations.in(goffFormat).of(scope)
      const wanted = request.body?.flags?.length ? [...new Set(request.body.flags)].sort() : undefined
      const selection = wanted ? hash('sha256', JSON.stringify(wanted), 'base64url').slice(0, 22) : ''
      const etag = wanted ? toWeakEtag(`${translation.state}-${selection}`) : toWeakEtag(translation.state)
      // One provider removes its flags after a 304 without an entity tag.
      reply.header('etag', etag).header('cache-control', revalidated)
      addWarning(reply, reportOmitted(scope, translation))
      if (matchesIfNoneMatch(request, etag)) return reply.code(304).send()
      const { items } = translation
      const flags = wanted
        ? wanted.flatMap((name) => (items.has(name) ? [[name, items.get(name)] as const] : []))
        : items
      return documents.send(request, reply, {
        name: `goff ${scope.namespace} ${translation.environment} ${selection}`,
        version: etag,
        parts: () => jsonMapParts({ evaluationContextEnrichment: {} }, { flags }),
      })
    },
  })
}
