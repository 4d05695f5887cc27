// @module-tag heavy

import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { IncomingMessage } from 'node:http'
import { OFREPApi } from '@openfeature/ofrep-core'
import { expect, onTestFinished, test } from 'vitest'
import { connectSdk } from '../../scripts/unleash/sdk.ts'
import { FlagsClient } from '../../src/sdk/node.ts'
import { startRealNode } from './real-node.ts'

/* The benchmarks measure the fast path. Their figures apply only if the requests of real clients take it. */

const context = { targetingKey: 'ann' }
const repeats = 10

/** Starts a node with a flag. `slow` lists the requests that reach `node:http`, except the first of a connection. */
async function startNode() {
  const node = await startRealNode()
  await expect.poll(async () => (await fetch(`${node.url}/health/ready`)).status).toBe(200)
  await node.call('POST', '/flags', { key: 'f', enabled: true })
  const slow: string[] = []
  function note(message: unknown) {
    const { method, url, socket } = (message as { request: IncomingMessage }).request
    if (socket.bytesWritten > 0) slow.push(`${method} ${url}`)
  }
  subscribe('http.server.request.start', note)
  onTestFinished(() => void unsubscribe('http.server.request.start', note))
  return { ...node, slow }
}

test('evaluations of the OFREP providers take the fast path, also for missing flags, and other reads do not', async () => {
  const { url, slow } = await startNode()
  const api = new OFREPApi({ baseUrl: url })
  for (let i = 0; i < repeats; i++) {
    expect((await api.postEvaluateFlag('f', { context })).value).toMatchObject({ value: true })
    const { httpResponse } = await api.postBulkEvaluateFlags({ context })
    const etag = httpResponse?.headers.get('etag')
    expect((await api.postBulkEvaluateFlags({ context }, etag)).httpStatus).toBe(304)
  }
  expect((await api.postEvaluateFlag('missing', { context })).httpStatus).toBe(404)
  expect(slow).toEqual([])
  await (await fetch(`${url}/flags`)).text()
  expect(slow).toEqual(['GET /flags'])
})

test('polls of the Unleash SDK take the fast path', async () => {
  const { url, slow } = await startNode()
  const sdk = await connectSdk(url, { refreshMs: 20 })
  onTestFinished(() => sdk.destroy())
  let polls = 0
  sdk.on('unchanged', () => polls++)
  await expect.poll(() => polls).toBeGreaterThan(repeats)
  expect(slow.filter((request) => request.startsWith('GET'))).toEqual([])
})

test('confirmations of FlagsClient take the fast path', async () => {
  const { url, call, slow } = await startNode()
  const client = await FlagsClient.connect({ urls: [url] })
  onTestFinished(() => client.close())
  for (let i = 0; i < repeats; i++) {
    await call('PATCH', '/flags/f', { enabled: i % 2 === 1 })
    await expect.poll(() => call('GET', '/flags/f/reach')).toMatchObject({ clients: { confirmed: 1 } })
  }
  expect(slow.filter((request) => request.startsWith('POST /stream'))).toEqual([])
})
