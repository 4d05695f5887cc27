import type { onSendHookHandler } from 'fastify'
import { z } from 'zod'
import { isAvailableToBrowsers } from '../../evaluation/model/available-to.ts'
import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import type { Flag, Json } from '../../evaluation/model/model.ts'
import { findCommonType } from '../../evaluation/model/values/typed-values.ts'
import { readingManifest } from '../../http/access/access.ts'
import { resolveRequestScope } from '../../http/access/scope.ts'
import { addWarning } from '../../http/add-warning.ts'
import type { CountDeps } from '../../http/compat/count-reported.ts'
import { createOmittedFlagsReporter } from '../../http/compat/omitted-flags.ts'
import type { PolledDeps } from '../../http/compat/polled-deps.ts'
import { warnOfScope } from '../../http/evaluation/warnings.ts'
import { key } from '../../http/schemas.ts'
import { jsonParts } from '../../http/server/response-cache.ts'
import type { App } from '../../http/types.ts'
import type { SdkTranslator } from '../../translation/sdk-format.ts'
import type { Translation } from '../../translation/translation.ts'

export type ManifestDeps = Pick<PolledDeps, 'documents' | 'logger' | 'translations'> & CountDeps

interface ManifestFlag {
  readonly key: string
  readonly name: string | undefined
  readonly type: 'boolean' | 'string' | 'integer' | 'float' | 'object'
  readonly description: string | undefined
  readonly defaultValue: Json
}

const manifest: SdkTranslator<ManifestFlag> = {
  server: 'the OpenFeature CLI',
  translate: (flag, { environment }) => manifestFlag(flag, environment),
  serialize: (item) => JSON.stringify(item),
}

/** Returns the entry of a flag, or the reason why the generated code could not have a type or a default for it. */
function manifestFlag(flag: Flag, environment: string): ManifestFlag | string {
  const { key, name, description, variations } = flag
  const { offVariation = '' } = getEffectiveSettings(flag, environment).targeting
  const defaultValue = Object.hasOwn(variations, offVariation) ? variations[offVariation] : undefined
  if (defaultValue === undefined) return 'it has no off variation, whose value would be the default'
  const type = inferManifestType(flag)
  return type === undefined ? 'its variations have different types' : { key, name, type, description, defaultValue }
}

/** Uses the values, because the declared type of a flag can differ from them. */
function inferManifestType({ variations }: Flag): ManifestFlag['type'] | undefined {
  const values = Object.values(variations)
  const type = findCommonType(values)
  if (type === 'number') return values.every(Number.isSafeInteger) ? 'integer' : 'float'
  return type === 'json' ? 'object' : type
}

type Manifest = Pick<Translation<ManifestFlag>, 'environment' | 'missing' | 'items'>

/** Returns what the key of a web page may receive, because visitors can read the generated code. */
function forPages({ environment, items, missing }: Manifest, flag: (key: string) => Flag | undefined): Manifest {
  const isShown = ([key]: readonly [string, unknown]) => isAvailableToBrowsers(flag(key) ?? { availableTo: ['server'] })
  const shown = [...items].filter(isShown)
  return {
    environment,
    items: new Map(shown.map(([key, item]) => [key, { ...item, name: undefined, description: undefined }])),
    missing: new Map([...missing].filter(isShown)),
  }
}

/** Adds the message of an error where the OpenFeature CLI reads it. */
const withMessage: onSendHookHandler = (_request, reply, payload, done) => {
  if (reply.statusCode < 400) return done(null, payload)
  const problem = JSON.parse(String(payload))
  const error = { message: problem.detail, status: problem.status }
  done(null, JSON.stringify({ ...problem, error }))
}

/**
 * Adds `GET /openfeature/v0/manifest`, from which the OpenFeature CLI generates typed accessors. The off variation's
 * value becomes the default. A browser key only receives the flags available to browsers.
 */
export function manifestRoute(app: App, { catalog, documents, logger, meter, translations }: ManifestDeps): void {
  const book = translations.in(manifest)
  const reportOmitted = createOmittedFlagsReporter((fields) =>
    logger.warn(fields, 'omitted flags that the openfeature CLI does not support'),
  )

  app.route({
    method: 'GET',
    url: '/openfeature/v0/manifest',
    config: { access: readingManifest, undocumented: 'for the OpenFeature CLI' },
    schema: { querystring: z.strictObject({ namespace: key.optional(), environment: key.optional() }) },
    onSend: withMessage,
    async handler(request, reply) {
      const scope = resolveRequestScope(request)
      warnOfScope(reply, meter, scope, catalog.ruleset)
      const all = await book.of(scope)
      const isForPage = !request.permissions.sees('definitions')
      const seen = isForPage ? forPages(all, (key) => catalog.ruleset.flag(scope.namespace, key)) : all
      addWarning(reply, reportOmitted(scope, seen))
      reply.header('x-manifest-capabilities', 'read')
      const name = `manifest ${isForPage ? 'for pages ' : ''}${scope.namespace} ${all.environment}`
      const flags = [...seen.items.values()]
      // The state does not show which flags are for pages.
      const version = isForPage ? `${all.state} ${catalog.root()}` : all.state
      return documents.send(request, reply, { name, version, parts: () => jsonParts({}, { flags }) })
    },
  })
}
