// @module-tag heavy
import { once } from 'node:events'
import { cpSync, rmSync } from 'node:fs'
import { Agent, get } from 'node:http'
import { expect, onTestFinished, test } from 'vitest'
import { convergence } from '../../support/cluster/api.ts'
import { adminKey, call, cutOff } from '../one-server/testbed.ts'
import { type Endpoint, run, startDeployment } from './deployment.ts'

const withinAMinute = { timeout: 60_000, interval: 250 }

const turnOff = (endpoint: Endpoint, ...args: readonly string[]) =>
  run(endpoint, 'off', 'pay', '-e', 'production', '--hold', ...args)

async function expectMissing(nodes: readonly Endpoint[], names: readonly string[]): Promise<void> {
  async function listMissing(node: Endpoint) {
    const { waitingFor } = (await call(node, 'GET', '/flags/pay/reach')).body
    return waitingFor.nodes.map(({ name, reason }: Record<string, string>) => `${name} ${reason}`)
  }
  await expect
    .poll(() => Promise.all(nodes.map(listMissing)), withinAMinute)
    .toEqual(nodes.map(() => names.map((name) => `${name} unreachable`)))
}

test('off --wait matches what applications get after each ordinary event', { timeout: 900_000 }, async () => {
  const { mesh, proxy, evaluate, readValues, startApplication, stopApplication } = await startDeployment('haproxy')
  for (const name of ['shop-1', 'shop-2', 'shop-3']) await startApplication(name)

  async function turnOn(): Promise<void> {
    expect(await run(proxy, 'on', 'pay', '-e', 'production')).toMatchObject({ code: 0 })
    await expect.poll(readValues, withinAMinute).toEqual([true])
  }

  async function expectConfirmed(): Promise<void> {
    await expectMissing(mesh.nodes, [])
    const { length } = mesh.nodes
    const out = expect.stringMatching(`off on ${length} of ${length} nodes.*\\noff in 3 of 3 connected`)
    for (const endpoint of [proxy, ...mesh.nodes]) {
      await turnOn()
      // A crashed node's clients count for 65 seconds.
      const result = await turnOff(endpoint, '--wait', '--timeout', '90s')
      expect(result).toMatchObject({ code: 0, out, err: expect.not.stringContaining('may be overwritten') })
      expect(await readValues()).toEqual([false])
    }
  }

  async function expectUnconfirmed(missing: number): Promise<void> {
    const others = mesh.nodes.filter((_node, index) => index !== missing)
    await expectMissing(others, [`node-${missing}`])
    const out = expect.stringContaining(`node node-${missing} and its clients (unreachable)`)
    for (const endpoint of [...others, proxy])
      expect(await turnOff(endpoint, '--wait', '--timeout', '1s')).toMatchObject({ code: 1, out })
    await expect.poll(readValues, withinAMinute).toEqual([false])
  }

  async function replaceNode(index: number): Promise<void> {
    await mesh.node(index).end('SIGKILL')
    rmSync(mesh.dataDir(index), { recursive: true })
    await mesh.addNode(index)
  }

  // Redeploy an application.
  await turnOn()
  await startApplication('shop-4')
  await stopApplication('shop-1')
  expect(await turnOff(proxy, '--wait')).toMatchObject({ code: 0, out: expect.stringMatching(/lost contact .*shop-1/) })
  await expectConfirmed()

  // Replace a node with one of the same name, at a new address.
  await replaceNode(2)
  await expectConfirmed()

  // Add a node from a snapshot.
  cpSync(mesh.dataDir(0), mesh.dataDir(3), { recursive: true })
  await mesh.addNode(3)
  await convergence(mesh.nodes, adminKey)
  await expectConfirmed()

  // Power a machine off. Like a stopped process, it neither answers nor closes its connections.
  await turnOn()
  process.kill(mesh.node(1).pid, 'SIGSTOP')
  await expectUnconfirmed(1)
  await mesh.node(1).end('SIGKILL')
  await mesh.startNode(1)
  await expectConfirmed()

  // Isolate the node from the snapshot. Even a node that has never met it must know that it is missing.
  await turnOn()
  mesh.delayMs = cutOff(3)
  await expectUnconfirmed(3)
  await replaceNode(2)
  await expectUnconfirmed(3)
  expect(await evaluate(mesh.node(3))).toBe(true)
  expect(await turnOff(mesh.node(3), '--wait', '--timeout', '1s')).toMatchObject({ code: 1 })
  mesh.delayMs = () => 0
  await expectConfirmed()
})

test.each(['haproxy', 'nginx'])('the kill switch reaches 5,000 streams behind %s', async (proxyName) => {
  const { proxy, apiKey } = await startDeployment(proxyName)
  await run(proxy, 'on', 'pay', '-e', 'production')
  const agent = new Agent()
  onTestFinished(() => agent.destroy())
  const patched = new Set<unknown>()
  async function openStream(host: number): Promise<void> {
    const request = get(`${proxy.url}/ld/all`, {
      agent,
      headers: { authorization: apiKey },
      localAddress: `127.0.1.${host + 1}`,
    })
    const [response] = await once(request, 'response')
    expect(response.statusCode).toBe(200)
    response.on('data', (bytes: Buffer) => bytes.includes('patch') && patched.add(response))
  }
  for (let round = 0; round < 50; round++) await Promise.all(Array.from({ length: 100 }, (_, host) => openStream(host)))
  expect(patched.size).toBe(0)
  expect(await turnOff(proxy)).toMatchObject({ code: 0 })
  await expect.poll(() => patched.size, withinAMinute).toBe(5_000)
})
