import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { ApiResponse } from '../../../src/schemas/responses.ts'
import { ask, convergence } from '../../support/cluster/api.ts'
import { WireMesh, type WireNode } from '../../support/cluster/wire-mesh.ts'

let mesh: WireMesh

beforeEach(() => {
  // The last host is for a client.
  mesh = new WireMesh(3)
})
afterEach(() => mesh.stop())

async function startClient(url: string): Promise<void> {
  const within = mesh.network.within(mesh.hosts.at(-1)!)
  const [command = '', ...rest] = [...within, process.execPath, join(import.meta.dirname, 'receipt-client.ts'), url]
  const client = spawn(command, rest, { stdio: ['ignore', 'pipe', 'inherit'] })
  mesh.attach(client)
  await once(client.stdout, 'data')
}

async function receiptOf(node: WireNode): Promise<ApiResponse<'reach'>> {
  return (await ask(node, 'GET', '/flags/asked/reach'))?.body as unknown as ApiResponse<'reach'>
}

/** Runs `flags-mesh off asked --wait`, and returns its output with the exit code. */
function turnOff({ url }: WireNode, timeout: string): Promise<string> {
  const command = [join(import.meta.dirname, '../../../src/main.ts'), 'off', 'asked', '--wait', '--timeout', timeout]
  return new Promise((resolve) => {
    const child = execFile(process.execPath, command, { env: { ...process.env, FLAGS_URL: url } }, (_, out, err) => {
      resolve(`${out}${err}exit code ${child.exitCode}`)
    })
  })
}

test('during a partition, nodes and clients on the other side are never listed as confirmed', async () => {
  const nodes = await mesh.startAll(mesh.hosts.slice(0, 2))
  const [near, far] = nodes as [WireNode, WireNode]
  expect((await ask(near, 'POST', '/flags', { key: 'asked', enabled: true }))?.status).toBe(201)
  await convergence(nodes)
  await startClient(near.url)
  const everywhere = { nodes: { total: 2, reached: 2 }, clients: { total: 1, confirmed: 1 } }
  await expect.poll(() => receiptOf(near)).toMatchObject(everywhere)

  mesh.network.partition([near.host], mesh.hosts.slice(1))
  const during = await turnOff(near, '2s')
  expect(during).toMatch(/off on 1 of 2 nodes.*off in 0 of 1 connected clients.*exit code 1$/s)
  const [client] = mesh.hosts.slice(-1)
  expect(await receiptOf(near)).toMatchObject({
    nodes: { total: 2, reached: 1 },
    clients: { total: 1, confirmed: 0, unknown: 1 },
    waitingFor: {
      nodes: [{ url: far.url }],
      clients: [{ address: client?.address, kind: 'FlagsClient', lastSeenMs: expect.any(Number) }],
    },
  })
  await expect
    .poll(async () => {
      const { nodes, clients, waitingFor } = await receiptOf(near)
      expect([nodes.reached, clients.confirmed]).toEqual([1, 0])
      return waitingFor.nodes
    })
    .toMatchObject([{ url: far.url, reason: 'unreachable' }])

  mesh.network.heal()
  expect(await turnOff(near, '60s')).toMatch(/off on 2 of 2 nodes.*off in 1 of 1 connected clients.*exit code 0$/s)
  expect(await receiptOf(near)).toMatchObject({ ...everywhere, waitingFor: { nodes: [], clients: [] } })
})
