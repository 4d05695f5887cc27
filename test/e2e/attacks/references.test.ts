import { afterAll, expect, test } from 'vitest'
import { environmentsMax, evaluationStepsMax } from '../../../src/base/limits.ts'
import { ask } from '../../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { watchNode } from './watch-node.ts'

const node = await startNode({ dataDir: makeDirectory(afterAll), cluster: uniqueCluster() }, afterAll)
const repeated = (segment: string, times: number) => Array.from({ length: times }, () => ({ segment }))
const inSegment = (key: string, segment: string) => ({
  key,
  enabled: true,
  rules: [{ if: { segment }, serve: { variation: 'on' } }],
  fallthrough: { variation: 'off' },
})

test('segments that each name the next 900 times are decided once each: an evaluation ends, and the node lives', async () => {
  // This test stops its node.
  const node = await startNode({ dataDir: makeDirectory(), cluster: uniqueCluster() })
  const watch = await watchNode(node)
  await ask(node, 'POST', '/segments', { key: 's0', if: { attribute: 'plan', op: 'eq', values: ['pro'] } })
  for (let i = 1; i <= 4; i++) {
    const response = await ask(node, 'POST', '/segments', { key: `s${i}`, if: { all: repeated(`s${i - 1}`, 900) } })
    expect(response?.status).toBe(201)
  }
  expect((await ask(node, 'POST', '/flags', inSegment('f', 's4')))?.status).toBe(201)
  const evaluate = (plan: string) => ask(node, 'POST', '/evaluate', { flagKey: 'f', context: { plan } })
  expect((await evaluate('pro'))?.body).toMatchObject({ value: true, reason: 'TARGETING_MATCH' })
  expect((await evaluate('free'))?.body).toMatchObject({ value: false })
  const explained = await ask(node, 'POST', '/evaluate?explain=true', { flagKey: 'f', context: { plan: 'pro' } })
  expect(explained?.body).toMatchObject({ value: true })
  await watch.stop()
  expect(await node.end('SIGTERM')).toBe(0)
})

test('flags with four references each, twelve levels deep, are evaluated once each', async () => {
  const watch = await watchNode(node)
  for (let depth = 0; depth < 12; depth++) {
    for (let i = 0; i < 4; i++) {
      const prerequisites = [0, 1, 2, 3].map((j) => ({ flag: `f${depth - 1}-${j}`, variations: ['on'] }))
      const body = { key: `f${depth}-${i}`, enabled: true, ...(depth > 0 && { prerequisites }) }
      expect((await ask(node, 'POST', '/flags', body))?.status).toBe(201)
    }
  }
  const response = await ask(node, 'POST', '/evaluate', { flagKey: 'f11-0', context: {} })
  expect(response?.body).toMatchObject({ value: true })
  await watch.stop()
})

test('a flag with too many steps, including its references, is rejected with the limit', async () => {
  const values = Array.from({ length: 4_000 }, (_, i) => `part-${i}`)
  for (let i = 0; i < 3; i++) {
    const condition = { attribute: 'path', op: 'contains', values }
    expect((await ask(node, 'POST', '/segments', { key: `s${i}`, if: condition }))?.status).toBe(201)
  }
  const rules = [0, 1, 2].map((i) => ({ if: { segment: `s${i}` }, serve: { variation: 'on' } }))
  const response = await ask(node, 'POST', '/flags', { key: 'f', rules })
  expect(response?.status).toBe(422)
  expect(JSON.stringify(response?.body)).toContain(`The limit is ${evaluationStepsMax}`)
})

test('a flag with thousands of environments is rejected immediately', async () => {
  const watch = await watchNode(node)
  const environments = Object.fromEntries(Array.from({ length: 3_000 }, (_, i) => [`e${i}`, {}]))
  const response = await ask(node, 'PUT', '/flags/f', { environments })
  expect(response?.status).toBe(400)
  expect(JSON.stringify(response?.body)).toContain(`must have at most ${environmentsMax}`)
  await watch.stop()
})
