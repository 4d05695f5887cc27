// @module-tag heavy

import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { fastify } from 'fastify'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { responseStalledMs } from '../../../src/base/limits.ts'
import { limitResponses } from '../../../src/http/server/large-responses.ts'
import { SharedQuota } from '../../../src/http/transport/shared-quota.ts'
import type { App } from '../../../src/http/types.ts'

afterEach(() => {
  vi.useRealTimers()
})

const megabyte = 1024 * 1024
// Larger than the system's buffers for a connection that is not read.
const sharedBytes = Buffer.alloc(16 * megabyte, 'shared ')

async function serve(budgetBytes: number) {
  const budget = new SharedQuota(budgetBytes)
  const app = fastify()
  app.decorateRequest('caller', null)
  const cuts = { unread: 0 }
  limitResponses(app as unknown as App, budget, cuts)
  app.get('/shared', async () => sharedBytes)
  app.get('/compressed', (_, reply) => reply.header('content-encoding', 'gzip').send(sharedBytes))
  app.get('/own', async () => 'own '.repeat(4 * megabyte))
  app.get('/euro', async () => '€'.repeat(megabyte))
  app.get('/small', async () => 'small')
  await app.listen({ host: '127.0.0.1', port: 0 })
  onTestFinished(() => app.close())
  const { port } = app.server.address() as { port: number }
  return { budget, cuts, port, url: `http://127.0.0.1:${port}` }
}

/** Sends a request and reads only the first bytes of the response. Returns its status. */
async function askUnread(port: number, path: string): Promise<{ socket: Socket; status: string }> {
  const socket = connect(port, '127.0.0.1')
  onTestFinished(() => void socket.destroy())
  socket.on('error', () => undefined)
  socket.write(`GET ${path} HTTP/1.1\r\nHost: x\r\n\r\n`)
  const [bytes] = (await once(socket, 'data')) as [Buffer]
  socket.pause()
  return { socket, status: bytes.toString('latin1', 9, 12) }
}

test('answers arrive whole, large and small, with their length, to HEAD as well', async () => {
  const { url, budget } = await serve(100 * megabyte)
  for (const [path, text] of [
    ['/shared', sharedBytes.toString()],
    ['/euro', '€'.repeat(megabyte)],
    ['/small', 'small'],
  ] as const) {
    const response = await fetch(url + path)
    expect(response.headers.get('content-length')).toBe(String(Buffer.byteLength(text)))
    expect((await response.text()) === text).toBe(true)
    const head = await fetch(url + path, { method: 'HEAD' })
    expect([head.status, head.headers.get('content-length')]).toEqual([200, String(Buffer.byteLength(text))])
  }
  await expect.poll(() => budget.used).toBe(0)
})

test('a buffer that is given to many counts once, as long as one of them has not read it', async () => {
  const { port, budget } = await serve(40 * megabyte)
  const readers = await Promise.all(Array.from({ length: 10 }, () => askUnread(port, '/shared')))
  expect(readers.map(({ status }) => status)).toEqual(readers.map(() => '200'))
  expect(budget.used).toBe(sharedBytes.length)
  for (const { socket } of readers.slice(1)) socket.destroy()
  expect((await askUnread(port, '/shared')).status).toBe('200')
  expect(budget.used).toBe(sharedBytes.length)
})

test('a client that has not read its share of responses gets 503, and the next response after it has', async () => {
  const { port, budget, url } = await serve(40 * megabyte)
  const first = await askUnread(port, '/own')
  expect(first.status).toBe('200')
  const rejected = await fetch(`${url}/own`)
  expect(rejected.status).toBe(503)
  expect(await rejected.text()).toContain('Too many unread responses')
  expect((await fetch(`${url}/small`)).status).toBe(200)
  first.socket.resume()
  await expect.poll(() => budget.used).toBe(0)
  const next = await fetch(`${url}/own`)
  expect(next.status).toBe(200)
  expect((await next.arrayBuffer()).byteLength).toBe(16 * megabyte)
})

test('a client that reads nothing for a while is disconnected, and a slow reader is not', async () => {
  vi.useFakeTimers({ toFake: ['performance', 'setInterval', 'clearInterval'] })
  const { port, budget, cuts } = await serve(100 * megabyte)
  const [idle, slow] = [await askUnread(port, '/own'), await askUnread(port, '/own')]
  await expect.poll(() => budget.used).toBe(2 * 16 * megabyte)
  const closed = once(idle.socket, 'close')
  for (let waitedMs = 0; waitedMs < responseStalledMs; waitedMs += 1_000) {
    vi.advanceTimersByTime(1_000)
    const before = slow.socket.bytesRead
    slow.socket.resume()
    while (slow.socket.bytesRead < before + 256 * 1024) await once(slow.socket, 'data')
    slow.socket.pause()
  }
  vi.advanceTimersByTime(6_000)
  idle.socket.resume()
  await closed
  expect(slow.socket.destroyed).toBe(false)
  expect(cuts).toEqual({ unread: 1 })
  slow.socket.resume()
  await expect.poll(() => budget.used).toBe(0)
  await expect.poll(() => slow.socket.bytesRead).toBeGreaterThan(16 * megabyte)
  expect(idle.socket.bytesRead).toBeLessThan(16 * megabyte)
})

test('the refusal of a compressed response is readable', async () => {
  const { url } = await serve(megabyte)
  expect(await (await fetch(`${url}/compressed`)).json()).toMatchObject({ code: 'OVERLOADED' })
})
