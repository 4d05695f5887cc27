import { fastify } from 'fastify'
import { vendorToDocument } from '../src/formats/vendor-import.ts'
import { createApp } from '../src/http/app.ts'
import { benchOptions, fullAppDeps, originOf, tellDriver } from './support/http-served.ts'
import { makeFeatures } from './support/unleash-features.ts'

/**
 * Serves bench/unleash.ts: our API with 1,000 Unleash features, and a bare Fastify route that answers the same request
 * with "not modified".
 */

const path = '/api/client/features'
const deps = await fullAppDeps()
const { document } = vendorToDocument('unleash', { features: makeFeatures(1_000) }, 'default')
await deps.catalog.importDocument(document, 'replace', 'default', benchOptions)
const app = await createApp({ ...deps, settings: {} })
const { etag } = (await app.inject(path)).headers as { etag: string }
const bare = fastify()
bare.get(path, (_request, reply) => {
  reply.code(304).header('etag', etag).send()
})

await app.listen({ host: '127.0.0.1', port: 0 })
await bare.listen({ host: '127.0.0.1', port: 0 })
tellDriver({ features: originOf(app.server) + path, bare: originOf(bare.server) + path, etag })
