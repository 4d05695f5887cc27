import { once } from 'node:events'
import { createServer, type IncomingMessage, request } from 'node:http'
import { connect, type Socket } from 'node:net'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { fastify } from 'fastify'
import { expect, onTestFinished, test } from 'vitest'
import { acceptJson } from '../../../src/http/server/json-body.ts'
import { readCompleteBody } from '../../../src/http/server/read-body.ts'
import { SharedQuota } from '../../../src/http/transport/shared-quota.ts'
import type { App } from '../../../src/http/types.ts'

/** Starts a server that returns the length of a body after `hold`. */
async function serve(budgetBytes: number, hold: () => Promise<void> = async () => undefined) {
  const budget = new SharedQuota(budgetBytes)
  const app = fastify({ bodyLimit: 1_000 })
  acceptJson(app as unknown as App, budget)
  app.post('/', async (request) => {
    await hold()
    return JSON.stringify(request.body).length
  })
  await app.listen({ host: '127.0.0.1', port: 0 })
  onTestFinished(() => app.close())
  const { port } = app.server.address() as { port: number }
  return { budget, port }
}

const head = (bytes: number) =>
  `POST / HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: ${bytes}\r\n\r\n`

async function say(port: number, text: string): Promise<{ socket: Socket; heard: () => string }> {
  const socket = connect(port, '127.0.0.1').setEncoding('utf8')
  onTestFinished(() => void socket.destroy())
  let heard = ''
  socket
    .on('error', () => undefined)
    .on('data', (chunk: string) => {
      heard += chunk
    })
  await once(socket, 'connect')
  socket.write(text)
  return { socket, heard: () => heard }
}

const text = JSON.stringify('x'.repeat(198))

test('a body that comes in pieces is counted until its request is answered', async () => {
  let respondNow = () => {}
  const answered = new Promise<void>((resolve) => {
    respondNow = resolve
  })
  const { budget, port } = await serve(1_000, () => answered)
  const { socket, heard } = await say(port, head(200) + text.slice(0, 50))
  await expect.poll(() => budget.used).toBe(50)
  socket.write(text.slice(50))
  await expect.poll(() => budget.used).toBe(200)
  respondNow()
  await expect.poll(heard).toContain('\r\n\r\n200')
  await expect.poll(() => budget.used).toBe(0)
})

test('a client that goes in the middle of its body gives back what it held', async () => {
  const { budget, port } = await serve(1_000)
  const { socket } = await say(port, head(200) + text.slice(0, 50))
  await expect.poll(() => budget.used).toBe(50)
  socket.destroy()
  await expect.poll(() => budget.used).toBe(0)
})

test('beyond its share a caller is rejected and hung up on, and its other requests go on', async () => {
  const { budget, port } = await serve(400)
  const first = await say(port, head(200) + text.slice(0, 150))
  await expect.poll(() => budget.used).toBe(150)
  const second = await say(port, head(200) + text.slice(0, 100))
  await once(second.socket, 'close', { signal: AbortSignal.timeout(60_000) })
  expect(second.heard()).toMatch(/^HTTP\/1.1 503 /)
  expect(second.heard().toLowerCase()).toContain('connection: close')
  expect(budget.used).toBe(150)
  first.socket.write(text.slice(150))
  await expect.poll(first.heard).toContain('\r\n\r\n200')
  await expect.poll(() => budget.used).toBe(0)
})

test('a body that arrives immediately does not count toward the budget, and any number of them can follow each other', async () => {
  const { budget, port } = await serve(10)
  const { heard } = await say(port, (head(200) + text).repeat(20))
  await expect.poll(() => heard().match(/\r\n\r\n200/g)?.length).toBe(20)
  expect(budget.refused).toBe(0)
})

test('a body that came in two pieces while its request waited is read whole', async () => {
  const server = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const { port } = server.address() as { port: number }
  const client = request({ port, method: 'POST', headers: { 'content-length': 4 } }).on('error', () => undefined)
  onTestFinished(() => void client.destroy())
  client.write('ab')
  const [received] = (await once(server, 'request')) as [IncomingMessage]
  while (received.readableLength < 2) await nextTurn()
  expect(readCompleteBody(received)).toBeNull()
  client.write('cd')
  while (received.readableLength < 4) await nextTurn()
  expect(String(readCompleteBody(received))).toBe('abcd')
})
