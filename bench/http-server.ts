import { fastify } from 'fastify'
import { createApp } from '../src/http/app.ts'
import { evaluatePath, fullAppDeps, originOf, tellDriver } from './support/http-served.ts'

/** Serves bench/http.ts: our API, and bare Fastify routes that send an object of the same size. */

const app = await createApp({ ...(await fullAppDeps()), settings: {} })
const answer: unknown = (await app.inject(evaluatePath)).json()
const bare = fastify()
for (const path of ['/api/v1/flags/:key/evaluate', '/bare'])
  bare.get(path, (_request, reply) => {
    reply.send(answer)
  })

await app.listen({ host: '127.0.0.1', port: 0 })
await bare.listen({ host: '127.0.0.1', port: 0 })
tellDriver({
  evaluate: originOf(app.server) + evaluatePath,
  bare: originOf(bare.server) + evaluatePath,
  short: `${originOf(bare.server)}/bare`,
  answer,
})
