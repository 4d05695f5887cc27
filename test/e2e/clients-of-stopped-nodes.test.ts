// @module-tag heavy
import { expect, test } from 'vitest'
import { freeUdpPort } from '../../scripts/cluster/free-ports.ts'
import { connect } from '../sdk/testbed.ts'
import { ask, convergence, meshOf } from '../support/cluster/api.ts'
import { makeDirectory, runMain, startNode, uniqueCluster } from '../support/cluster/node-process.ts'

/** Starts two nodes with the flag `pay`. `restartSecond` starts the second one again. */
async function startPair() {
  const cluster = uniqueCluster()
  const first = await startNode({ dataDir: makeDirectory(), cluster, args: ['--multicast', 'off'] })
  const seed = (await meshOf(first)).members[0]?.address ?? ''
  const args = ['--multicast', 'off', '--new-mesh', '--name', 'second', '--seeds', seed]
  const portArgs = ['--mesh-port', `${await freeUdpPort()}`]
  const options = { dataDir: makeDirectory(), cluster, args: [...args, ...portArgs] }
  const second = await startNode(options)
  expect((await ask(first, 'POST', '/flags', { key: 'pay', enabled: true }))?.status).toBe(201)
  await convergence([first, second])
  const replaceSecond = (keepsAddress: boolean) =>
    startNode({ dataDir: makeDirectory(), cluster, args: keepsAddress ? options.args : args })
  return { first, second, restartSecond: () => startNode(options), replaceSecond }
}

test('the receipt counts the clients of a node that has stopped, and after its restart', async () => {
  const { first, second, restartSecond } = await startPair()
  const headers = { 'unleash-appname': 'billing', 'unleash-instanceid': '1', 'unleash-interval': '120000' }
  await (await fetch(`${second.url}/api/client/features`, { headers })).text()
  await second.end('SIGTERM')
  await ask(first, 'PATCH', '/flags/pay', { enabled: false })
  const receipt = async () => (await ask(first, 'GET', '/flags/pay/reach'))?.body
  const former = { clients: { total: 1, confirmed: 0, unknown: 1 }, waitingFor: { formerClients: [{ count: 1 }] } }
  await expect.poll(receipt).toMatchObject({ nodes: { total: 1, reached: 1 }, ...former })
  await restartSecond()
  await expect.poll(receipt).toMatchObject({ nodes: { total: 2, reached: 2 }, ...former })
})

test.each(['the same', 'a new'])('all nodes count the clients of a node replaced at %s address', async (address) => {
  const { first, second, replaceSecond } = await startPair()
  const patiently = { timeout: 30_000 }
  expect(await runMain(['init', 'production'], { FLAGS_URL: first.url })).toMatchObject({ code: 0 })
  const flags = await connect({ urls: [second.url], discover: false })
  flags.on('error', () => undefined)
  // This warning shows that the first node has received the client count.
  await expect
    .poll(async () => String((await ask(first, 'GET', '/mesh'))?.body.hints), patiently)
    .toContain('connected clients have no environment')
  await second.end('SIGKILL')
  await expect.poll(async () => (await meshOf(first)).members.map(({ state }) => state), patiently).toContain('dead')
  const replacement = await replaceSecond(address === 'the same')
  for (const node of [first, replacement])
    await expect
      .poll(async () => (await ask(node, 'GET', '/flags/pay/reach'))?.body, patiently)
      .toMatchObject({
        nodes: { total: 2, reached: 2 },
        clients: { total: 1, unknown: 1 },
        waitingFor: { formerClients: [{ node: 'second', count: 1 }] },
      })
})

test('a client keeps a switch-off when only a node that has missed it is left', async () => {
  const { first, second, restartSecond } = await startPair()
  await second.end('SIGTERM')
  await ask(first, 'PATCH', '/flags/pay', { enabled: false })
  let { url } = first
  const balanced: typeof fetch = (asked, init) => fetch(String(asked).replace('http://balancer', url), init)
  const flags = await connect({ urls: ['http://balancer'], discover: false, fetch: balanced })
  flags.on('error', () => undefined)
  await first.end('SIGTERM')
  const isolated = await restartSecond()
  url = isolated.url
  await ask(isolated, 'POST', '/flags', { key: 'there' })
  await expect.poll(() => flags.keys()).toEqual(['pay', 'there'])
  expect([flags.isEnabled('pay'), flags.status.state]).toEqual([false, 'stale'])
})
