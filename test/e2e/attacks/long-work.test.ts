import { expect, test } from 'vitest'
import { requestStepsMax } from '../../../src/base/limits.ts'
import { ask } from '../../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { watchNode } from './watch-node.ts'

const start = () => startNode({ dataDir: makeDirectory(), cluster: uniqueCluster() })
/** A flag whose evaluation takes about 45,000 steps. Most of them search a long text. */
const heavy = {
  key: 'heavy',
  enabled: true,
  rules: [
    {
      if: { attribute: 'text', op: 'contains', values: Array.from({ length: 4_500 }, (_, i) => `part ${i}`) },
      serve: { variation: 'on' },
    },
  ],
  fallthrough: { variation: 'off' },
}
const text = 'nothing of the kind '.repeat(40)

test('a what-if with many contexts does not block other requests, and an error beyond the budget states the solution', async () => {
  const node = await start()
  const watch = await watchNode(node)
  const contexts = (count: number) => Array.from({ length: count }, (_, i) => ({ targetingKey: `u${i}`, text }))
  const within = await ask(node, 'POST', '/whatif', { flag: heavy, contexts: contexts(200) })
  expect(within).toMatchObject({ status: 200, body: { key: 'heavy', changed: 200 } })
  const beyond = await ask(node, 'POST', '/whatif', { flag: heavy, contexts: contexts(1_000) })
  expect(beyond).toMatchObject({ status: 400, body: { code: 'LIMIT_EXCEEDED' } })
  expect(String(beyond?.body.detail)).toContain(`more than ${requestStepsMax} steps`)
  const { probes } = await watch.stop()
  expect(probes).toBeGreaterThan(1)
})

test('a batch beyond the budget evaluates what fits and reports an error for the rest', async () => {
  const node = await start()
  expect((await ask(node, 'POST', '/flags', heavy))?.status).toBe(201)
  const watch = await watchNode(node)
  const requests = Array.from({ length: 1_000 }, (_, i) => ({
    flagKey: 'heavy',
    context: { targetingKey: `u${i}`, text },
  }))
  const response = await ask(node, 'POST', '/evaluate/batch', { requests })
  const results = response?.body.results as { value?: unknown; code?: string }[]
  expect(response?.status).toBe(200)
  expect(results[0]).toMatchObject({ value: false })
  expect(results.at(-1)).toMatchObject({ code: 'LIMIT_EXCEEDED' })
  await watch.stop()
})
