import { expect, test } from 'vitest'
import { runScenario } from '../../../scripts/chaos/degraded/run.ts'
import { adminKey, Service } from '../../../scripts/chaos/degraded/service.ts'
import { send } from '../../../scripts/chaos/degraded/traffic.ts'
import { runMain } from '../../support/cluster/node-process.ts'

const slowly = { timeout: 120_000 }

// `npm run bench -- degraded` runs all combinations, and measures the times.
test.each([
  { proxy: 'nginx', fault: 'no-tcp', importedFlags: 0 },
  { proxy: 'haproxy', fault: 'partition', importedFlags: 0 },
] as const)('$fault behind $proxy fails no evaluation, and loses no write without a warning', async (scenario) => {
  const damage = await runScenario(scenario)
  expect(damage).toMatchObject({ failedEvaluations: 0, lostWithoutWarning: 0 })
  expect(damage.writes).toBeGreaterThan(2 * (damage.failedWrites + damage.lostWrites))
})

test.each(['nginx', 'haproxy'])('%s does not retry a write that can still take effect', async (proxy) => {
  await using service = new Service()
  await service.start(proxy)
  const repairs = [0, 1, 2].map((index) => service.slowDisk(index, 600_000))
  const created = await send(service.url, 'POST', '/keys', { name: 'once', role: 'read' })
  expect(created).toMatchObject({ status: 504, body: { code: 'WRITE_UNCONFIRMED' } })
  for (const repair of repairs) repair()
  await expect.poll(async () => (await send(service.url, 'GET', '/keys')).body.keys, slowly).toHaveLength(1)
})

test('an empty node with silent seeds refuses applications, but accepts a direct write', async () => {
  await using service = new Service()
  await service.start('nginx')
  await Promise.all(service.nodes.map((node) => node.end('SIGKILL')))
  service.wipe(0)
  await service.startNode(0, 'listening')
  const { url } = service.node(0)
  const statusOf = async (path: string, key?: string) => (await send(url, 'GET', path, undefined, key)).status
  await expect.poll(() => statusOf('/flags'), slowly).toBe(200)
  for (const path of ['/ruleset', '/export', '/backup', '/api/client/features'])
    expect(await statusOf(path), path).toBe(503)
  expect((await send(url, 'POST', '/flags', { key: 'first' })).status).toBe(201)
  expect((await send(url, 'POST', '/keys', { name: 'first', role: 'read' })).status).toBe(201)
  expect([await statusOf('/ruleset'), await statusOf('/ruleset', 'a-key-of-the-real-cluster')]).toEqual([200, 503])
})

test('switch-offs at the start of a partition reach the nodes that keep serving', async () => {
  await using service = new Service()
  await service.start('nginx')
  // With round robin, the isolated node gets one of them.
  const paths = ['/flags/a', '/flags/b', '/flags/c']
  for (const path of paths) await send(service.url, 'PUT', path, { enabled: true })
  service.network.partition([service.host(0), service.host(1)], [service.host(2)])
  const responses = await Promise.all(paths.map((path) => send(service.url, 'PATCH', path, { enabled: false })))
  expect(responses.map(({ status }) => status)).toEqual([200, 200, 200])
  for (const path of paths) expect((await send(service.node(0).url, 'GET', path)).body.enabled).toBe(false)
})

test('the kill switch and the dashboard get past a hung node behind nginx', async () => {
  await using service = new Service()
  await service.start('nginx')
  const keys = ['a', 'b', 'c']
  for (const key of keys) await send(service.url, 'PUT', `/flags/${key}`, { enabled: true })
  process.kill(service.node(2).pid, 'SIGSTOP')
  const env = { FLAGS_URL: service.url, FLAGS_API_KEY: adminKey }
  for (const key of keys) {
    // This also shifts the round robin. nginx's default timeout is a minute.
    await fetch(`${service.url}/ui/flags`, { signal: AbortSignal.timeout(45_000) })
    const { err } = await runMain(['off', key, '--hold', '--wait', '--timeout', '1s'], env)
    expect(err).toContain('The change is stored, but some nodes or clients did not confirm it')
    expect((await send(service.node(0).url, 'GET', `/flags/${key}`)).body.enabled).toBe(false)
  }
})
