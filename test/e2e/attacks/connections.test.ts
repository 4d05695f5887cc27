import { connect, type Socket } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import type { NodeProcess } from '../../support/cluster/node-process.ts'
import { until } from '../../support/cluster/until.ts'
import { heldAtRest, memoryReturns, startSmallNode, watchNode } from './watch-node.ts'

const adminKey = 'an-admin-key-for-attacks'

/** Opens connections that send a request and never read the response. */
function open(node: NodeProcess, count: number, say: (socket: Socket) => void): Socket[] {
  return Array.from({ length: count }, () => {
    const socket = connect(Number(new URL(node.url).port), '127.0.0.1').pause()
    onTestFinished(() => void socket.destroy())
    socket.on('error', () => undefined)
    say(socket)
    return socket
  })
}

async function expectHarmless(attack: (node: NodeProcess) => Promise<unknown>, growthMbMax: number): Promise<void> {
  const node = await startSmallNode(128, { env: { FLAGS_ADMIN_KEY: adminKey } })
  const before = await heldAtRest(node)
  const watch = await watchNode(node)
  await attack(node)
  const { peakMb } = await watch.stop()
  expect(peakMb).toBeLessThan(before.residentMb + growthMbMax)
  await memoryReturns(node, before)
}

test('3,000 connections with 15 KB of headers that do not end are hung up on', async () => {
  await expectHarmless(async (node) => {
    const headers = `GET /flags HTTP/1.1\r\nHost: x\r\nX-Long: ${'a'.repeat(15_000)}\r\n`
    let closed = 0
    const sockets = open(node, 3_000, (socket) => {
      socket.on('close', () => closed++).resume()
      socket.write(headers)
    })
    await until('all are hung up on', async () => (closed === sockets.length ? true : null))
  }, 250)
})

test('connections that send requests without end and read no response are cut off', async () => {
  await expectHarmless(async (node) => {
    const requests = 'GET /docs HTTP/1.1\r\nHost: x\r\n\r\n'.repeat(1_000)
    open(node, 200, (socket) => {
      for (let i = 0; i < 20; i++) socket.write(requests)
    })
    await until('all are cut off', async () => {
      const text = await (await fetch(`${node.url}/metrics`, { headers: { 'x-api-key': adminKey } })).text()
      return text.includes('\nflags_http_connections_cut_total{cause="pipelined"} 200\n') ? true : null
    })
  }, 250)
})
