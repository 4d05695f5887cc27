import { registerHooks } from 'node:module'

/**
 * Serves bench/counting.ts: evaluations over HTTP. With the argument `uncounted`, the function that counts them returns
 * immediately. The switch is here because only this benchmark needs it.
 */

if (process.argv[2] === 'uncounted') {
  const counting = "EvaluationMeter['count'] {\n  return (flag, evaluation, asking) => {\n"
  registerHooks({
    load(url, context, next) {
      const loaded = next(url, context)
      if (!url.endsWith('/http/metering/evaluation-meter.ts')) return loaded
      const [before, after, ...rest] = String(loaded.source).split(counting)
      if (after === undefined || rest.length > 0) throw new Error('The function that counts is not where it was.')
      return { ...loaded, source: `${before}${counting}return\n${after}` }
    },
  })
}

const { createApp } = await import('../src/http/app.ts')
const { evaluatePath, fullAppDeps, originOf, tellDriver } = await import('./support/http-served.ts')

/** The flush interval of a node without budget limits. */
const flushMs = 5_000

const deps = await fullAppDeps()
const app = await createApp({ ...deps, settings: {} })
setInterval(() => {
  deps.evaluations.flush({ monotonicMs: performance.now(), wallMs: Date.now() }, false)
}, flushMs)
await app.listen({ host: '127.0.0.1', port: 0 })
tellDriver({ url: originOf(app.server) + evaluatePath })
