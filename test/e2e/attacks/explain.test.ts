import { afterAll, expect, test } from 'vitest'
import { responseBytesMax } from '../../../src/base/limits.ts'
import { ask } from '../../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { watchNode } from './watch-node.ts'

const small = { NODE_OPTIONS: '--max-old-space-size=160' }
const inSegment = {
  key: 'f',
  enabled: true,
  rules: [{ if: { segment: 's' }, serve: { variation: 'on' } }],
  fallthrough: { variation: 'off' },
}
/** Ten conditions that each list 3,000 ids. */
const lists = Array.from({ length: 10 }, (_, i) => ({
  attribute: 'user',
  op: 'in',
  values: Array.from({ length: 3_000 }, (_value, j) => `id-${i}-${j}-of-some-customer`),
}))

const node = await startNode({ dataDir: makeDirectory(afterAll), cluster: uniqueCluster(), env: small }, afterAll)

test('hundreds of explanations stay small, because they omit long lists', async () => {
  expect((await ask(node, 'POST', '/segments', { key: 's', if: { any: lists } }))?.status).toBe(201)
  expect((await ask(node, 'POST', '/flags', inSegment))?.status).toBe(201)
  const watch = await watchNode(node)
  const requests = Array.from({ length: 500 }, () => ({ flagKey: 'f', context: { targetingKey: 'u', user: 'nobody' } }))
  for (let i = 0; i < 4; i++) {
    const response = await fetch(`${node.url}/evaluate/batch?explain=true`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ requests }),
    })
    const text = await response.text()
    expect(response.status).toBe(200)
    expect(text.length).toBeLessThan(2 * 1024 * 1024)
    const { results } = JSON.parse(text) as {
      results: { steps: { op?: string; expected?: unknown; others?: number }[] }[]
    }
    expect(results).toHaveLength(500)
    expect(results[0]?.steps.find(({ op }) => op === 'in')).toMatchObject({
      expected: ['id-0-0-of-some-customer'],
      others: 2_999,
    })
  }
  await watch.stop()
})

test('a batch whose response would be too large evaluates what fits and reports an error for the rest', async () => {
  const variations = { on: 'x'.repeat(60_000), off: '' }
  const flag = { key: 'large', type: 'string', variations, enabled: true, fallthrough: { variation: 'on' } }
  expect((await ask(node, 'POST', '/flags', flag))?.status).toBe(201)
  const response = await ask(node, 'POST', '/evaluate/batch', {
    requests: Array.from({ length: 1_000 }, () => ({ flagKey: 'large' })),
  })
  const results = response?.body.results as { value?: string; code?: string; detail?: string }[]
  const bytesAround = JSON.stringify({ ...results[0], value: '' }).length
  expect(results.filter(({ value }) => value !== undefined)).toHaveLength(
    Math.floor(responseBytesMax / (60_000 + bytesAround)),
  )
  expect(results.at(-1)).toMatchObject({ code: 'LIMIT_EXCEEDED' })
})
