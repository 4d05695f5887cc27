import { expect, test } from 'vitest'
import { heavy } from '../../support/heavy.ts'
import { adminKey, call, cutOff, startService } from './testbed.ts'

const evaluate = (node: { readonly url: string }, headers = {}) =>
  call(node, 'GET', '/flags/pay/evaluate?user_id=u', undefined, headers)
const readiness = async (node: { readonly url: string }) => (await call(node, 'GET', '/health/ready')).status
const slowly = { timeout: 120_000 }

test('a restarted node never serves a flag that was turned off meanwhile', async () => {
  const { mesh } = await startService({ delayMs: () => 20, args: ['--workers', '2'] })
  await mesh.node(2).end('SIGTERM')
  await call(mesh.node(0), 'PATCH', '/flags/pay?hold=true', { enabled: false })
  await mesh.startNode(2, 'listening')
  expect(await evaluate(mesh.node(2))).toMatchObject({ status: 200, body: { value: false } })
})

test('a node that is cut off serves only direct callers and other proxies, until it has caught up', heavy, async () => {
  const { mesh, balancer } = await startService({ args: ['--workers', '2'] })
  const node = mesh.node(2)
  balancer.choose = () => 2
  const stream = await fetch(`${balancer.url}/stream`, { headers: { 'x-api-key': adminKey } })
  for (let i = 0; i < 10; i++) await evaluate(balancer)
  // Only the node's own questions start at another node.
  balancer.choose = ({ url }) => (url === '/health/ready' ? 0 : 2)
  mesh.delayMs = cutOff(2)
  await call(mesh.node(0), 'PATCH', '/flags/pay?hold=true', { enabled: false })
  await expect.poll(() => readiness(node), slowly).toBe(503)
  await stream.text()
  for (let i = 0; i < 12; i++) expect((await evaluate(balancer)).body.value).toBe(false)
  for (const headers of [{}, { 'x-forwarded-for': '192.0.2.1' }])
    expect(await evaluate(node, headers)).toMatchObject({
      body: { value: true },
      headers: { 'flags-stale': 'true', connection: 'close' },
    })
  expect((await call(node, 'POST', '/flags', { key: 'direct' })).status).toBe(201)

  mesh.delayMs = () => 0
  await expect.poll(() => readiness(node), slowly).toBe(200)
  expect((await evaluate(node)).body.value).toBe(false)
})

test('a node that restarts behind a partition takes no traffic, until it is the last one', async () => {
  const { mesh, balancer } = await startService()
  await mesh.node(2).end('SIGTERM')
  mesh.delayMs = cutOff(2)
  await mesh.startNode(2)
  expect(await readiness(mesh.node(2))).toBe(503)
  await Promise.all([0, 1].map((index) => mesh.node(index).end('SIGKILL')))
  await expect.poll(() => evaluate(balancer), slowly).toMatchObject({ status: 200, body: { value: true } })
  expect(await readiness(mesh.node(2))).toBe(200)
})
