import { expect, test } from 'vitest'
import { heavy } from '../../support/heavy.ts'
import { adminKey, call, cutOff, startService } from './testbed.ts'

test('every node serves a large import when its response arrives, also with workers', heavy, async () => {
  const { mesh } = await startService({ args: ['--workers', '2'] })
  for (const [index, count] of [30, 3_000].entries()) {
    const flags = Array.from({ length: count }, (_, i) => ({ key: `f${i}`, enabled: true }))
    const { headers } = await call(mesh.node(index), 'POST', '/import', { flags })
    const read = await Promise.all(
      mesh.nodes.map((node) => call(node, 'GET', `/flags/f${count - 1}/evaluate?user_id=u`)),
    )
    expect([headers['flags-warning'], ...read.map(({ body }) => body.value)]).toEqual([undefined, true, true, true])
  }
})

test('a write succeeds on both sides of a new partition, and names the nodes that lack it', async () => {
  const { mesh } = await startService()
  mesh.delayMs = cutOff(2)
  const [larger, smaller] = await Promise.all([0, 2].map((i) => call(mesh.node(i), 'POST', '/flags', { key: `f${i}` })))
  expect([larger?.status, smaller?.status]).toEqual([201, 201])
  expect(larger?.headers['flags-warning']).toMatch(/^node-2 \S+ did not confirm the change in time/)
  // The node can already know that it is isolated, and then says so first.
  expect(smaller?.headers['flags-warning']).toContain('may be overwritten')
  expect(smaller?.headers['flags-warning']).toMatch(/(?:^|; )node-[01] .* node-[01] \S+ did not confirm/)
  expect((await call(mesh.node(1), 'GET', '/flags/f0')).status).toBe(200)
})

test('a switch-off and ack=none overtake a write that waits for its turn, which then leaves the flag off', async () => {
  const { mesh } = await startService()
  const node = mesh.node(1)
  await call(mesh.node(0), 'POST', '/flags', { key: 'takes-the-turn' })
  mesh.delayMs = (_from, to) => (to === 2 ? 1_800 : 0)
  const on = call(node, 'PATCH', '/flags/pay', { enabled: true, description: 'earlier' })
  expect((await call(node, 'POST', '/flags?ack=none', { key: 'quick' })).status).toBe(201)
  const off = await call(node, 'PATCH', '/flags/pay?hold=true&timeoutMs=0', { enabled: false })
  expect([off.body.enabled, off.body.description]).toEqual([false, undefined])
  expect((await on).body).toMatchObject({ enabled: false, description: 'earlier', warnings: [{ code: 'STOP_HOLDS' }] })
  mesh.delayMs = () => 0
  expect((await call(mesh.node(0), 'PATCH', '/flags/pay', { enabled: true })).body.enabled).toBe(true)
})

test('callers that leave while they wait do not keep the turn', async () => {
  const { mesh } = await startService({ delayMs: () => 20 })
  const headers = { 'x-api-key': adminKey, 'content-type': 'application/json' }
  const requests = Array.from({ length: 60 }, (_, i) => {
    const body = JSON.stringify({ description: `${i}` })
    const method = ['PUT', 'PATCH', 'DELETE', 'PUT'][i % 4]
    return fetch(`${mesh.node(i).url}/flags/f`, { method, headers, body, signal: AbortSignal.timeout(5 * i) })
  })
  await Promise.allSettled(requests)
  for (const node of mesh.nodes) {
    const { status, headers } = await call(node, 'PATCH', '/flags/pay', { description: node.url })
    expect([status, headers['flags-warning']]).toEqual([200, undefined])
  }
})

test('a freeze is confirmed only after every node serves the import before it', async () => {
  const { mesh } = await startService()
  const flags = Array.from({ length: 1_000 }, (_, i) => ({ key: `f${i}`, enabled: true }))
  const evaluate = async (index: number) =>
    (await call(mesh.node(index), 'GET', '/flags/f0/evaluate?user_id=u')).body.value
  const imported = call(mesh.node(0), 'POST', '/import', { flags })
  await expect.poll(() => evaluate(0), { interval: 1 }).toBe(true)
  await call(mesh.node(0), 'PUT', '/freezes/default', { until: '2099-01-01T00:00:00Z' })
  expect(await Promise.all([1, 2].map(evaluate))).toEqual([true, true])
  await imported
})
