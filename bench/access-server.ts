import { createApp } from '../src/http/app.ts'
import { benchOptions, evaluatePath, fullAppDeps, originOf, tellDriver } from './support/http-served.ts'

/**
 * Serves bench/access.ts: one catalog behind two APIs. One is open, the other has an admin key, a rate limit and a
 * hundred keys.
 */

const keysCount = 100

const deps = await fullAppDeps()
const secrets: string[] = []
for (let i = 0; i < keysCount; i++) {
  const made = await deps.catalog.keys.create(
    { name: `key ${i}`, role: 'evaluate', namespaces: ['default'], environments: ['default'], rateLimit: 10_000_000 },
    benchOptions,
  )
  secrets.push(made.secret)
}

const open = await createApp({ ...deps, settings: {} })
const guarded = await createApp({
  ...deps,
  settings: { adminKey: 'an-admin-key-for-the-bench', rateLimitPerMinute: 1_000 },
})
await open.listen({ host: '127.0.0.1', port: 0 })
await guarded.listen({ host: '127.0.0.1', port: 0 })
tellDriver({
  open: originOf(open.server) + evaluatePath,
  guarded: originOf(guarded.server) + evaluatePath,
  secret: secrets[keysCount / 2],
})
