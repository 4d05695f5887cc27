import { expect, test } from 'vitest'
import { documentReferencesCheckedMax, importedAtOnceMax } from '../../../src/base/limits.ts'
import { ask } from '../../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { startSmallNode, watchNode } from './watch-node.ts'

const named = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, i) => ({ flag: `${prefix}${i}`, variations: ['on'] }))
/**
 * Returns flags with nested prerequisites: each requires one flag, which requires 100 others, which require 300. That
 * makes 30,000 references per flag.
 */
const asking = (count: number) => [
  ...Array.from({ length: 300 }, (_, i) => ({ key: `leaf${i}` })),
  ...Array.from({ length: 100 }, (_, i) => ({ key: `hub${i}`, prerequisites: named('leaf', 300) })),
  { key: 'mid', prerequisites: named('hub', 100) },
  ...Array.from({ length: count }, (_, i) => ({
    key: `top${i}`,
    prerequisites: [{ flag: 'mid', variations: ['on'] }],
  })),
]

test('a slow import does not block other requests, and an error beyond the limit states the solution', async () => {
  const node = await startNode({ dataDir: makeDirectory(), cluster: uniqueCluster() })
  const watch = await watchNode(node)
  const beyond = await ask(node, 'POST', '/import', { flags: asking(1_000) })
  expect(beyond).toMatchObject({ status: 422, body: { code: 'INVALID' } })
  const text = JSON.stringify(beyond?.body)
  expect(text).toContain(`more than ${documentReferencesCheckedMax} steps. Split the document`)
  expect(text).not.toContain('"flags[0]')
  const { probes } = await watch.stop()
  expect(probes).toBeGreaterThan(2)
  expect(await ask(node, 'POST', '/import', { flags: asking(10) })).toMatchObject({
    status: 200,
    body: { flags: { created: 411 } },
  })
})

test('500,000 flags in one document are rejected immediately, and none is stored', async () => {
  const node = await startSmallNode(640)
  const watch = await watchNode(node)
  const flags = Array.from({ length: 500_000 }, (_, i) => ({ key: `flag-${i}`, description: 'one of very many' }))
  const rejected = await ask(node, 'POST', '/import', { flags })
  expect(rejected).toMatchObject({ status: 400, body: { code: 'LIMIT_EXCEEDED' } })
  expect(rejected?.body.detail).toContain(`The limit is ${importedAtOnceMax}. Nothing was stored`)
  await watch.stop()
  expect((await ask(node, 'GET', '/flags'))?.body).toMatchObject({ flags: [] })
})
