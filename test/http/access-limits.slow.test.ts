// @module-tag heavy
import { connect, type Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { createTestbed } from './testbed.ts'

async function listening() {
  const { app, send } = await createTestbed()
  await send('POST', '/flags', { key: 'f', enabled: true })
  await app.listen({ host: '127.0.0.1', port: 0 })
  // Shorter than the real timeouts, to keep the test short. With even shorter ones, a busy machine would disconnect
  // other clients too.
  app.server.headersTimeout = 1_000
  app.server.requestTimeout = 3_000
  const { port } = app.server.address() as { port: number }
  return { port, evaluate: () => fetch(`http://127.0.0.1:${port}/flags/f/evaluate`) }
}

/** A connection. `end` resolves to the server's output when the server closes it. */
interface Conversation {
  readonly socket: Socket
  readonly end: Promise<string>
}

function open(port: number, said = ''): Conversation {
  const socket = connect(port, '127.0.0.1', () => said !== '' && socket.write(said))
  onTestFinished(() => void socket.destroy())
  let heard = ''
  socket.on('data', (bytes) => {
    heard += bytes.toString()
  })
  const end = new Promise<string>((resolve) => {
    socket.on('error', () => undefined)
    socket.on('close', () => resolve(heard))
  })
  return { socket, end }
}

const head = 'POST /flags HTTP/1.1\r\nHost: x\r\n'

test('the node disconnects slow clients and continues to evaluate for others', async () => {
  const { port, evaluate } = await listening()
  const slow = Array.from({ length: 200 }, (_, i) => {
    if (i % 3 === 0) return open(port)
    return open(port, i % 3 === 1 ? head : `${head}Content-Type: application/json\r\nContent-Length: 100000\r\n\r\n{`)
  })
  const drip = setInterval(() => {
    for (const { socket } of slow) if (socket.writable && socket.bytesWritten > 0) socket.write('X')
  }, 50)
  onTestFinished(() => clearInterval(drip))
  let served = 0
  let hungUp = 0
  for (const { end } of slow) void end.then(() => hungUp++)
  while (hungUp < slow.length) {
    const response = await evaluate()
    expect(response.status).toBe(200)
    await response.arrayBuffer()
    served++
    await delay(10)
  }
  expect(served).toBeGreaterThan(0)
  for (const said of await Promise.all(slow.map(({ end }) => end))) expect(said).toMatch(/^$|^HTTP\/1.1 408 /)
})

test('headers that are too long get 431 and do not affect other clients', async () => {
  const { port, evaluate } = await listening()
  const long = Array.from({ length: 20 }, () =>
    open(port, `GET /flags HTTP/1.1\r\nHost: x\r\nX: ${'x'.repeat(32_768)}\r\n\r\n`),
  )
  for (const { end } of long) expect(await end).toMatch(/^HTTP\/1.1 431 /)
  expect((await evaluate()).status).toBe(200)
})

test('idle connections do not block other clients', async () => {
  const { port, evaluate } = await listening()
  const idle = Array.from({ length: 500 }, () => open(port))
  await Promise.all(idle.map(({ socket }) => new Promise((resolve) => socket.once('connect', resolve))))
  expect((await evaluate()).status).toBe(200)
  await Promise.all(idle.map(({ end }) => end))
})
