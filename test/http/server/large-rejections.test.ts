import { once } from 'node:events'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { heavy } from '../../support/heavy.ts'
import { adminKey, createGuardedTestbed } from '../access-keys.ts'

/** Sends the whole body before it reads the response, as the HTTP clients of Python, Java and Ruby do. */
async function sendFirst(port: number, key: string, bytes: number): Promise<string> {
  const socket = connect(port, '127.0.0.1')
  await once(socket, 'connect')
  const head = [
    'POST /segments HTTP/1.1',
    'host: x',
    `x-api-key: ${key}`,
    'content-type: application/json',
    `content-length: ${bytes}`,
  ]
  socket.write(`${head.join('\r\n')}\r\n\r\n`)
  const chunk = Buffer.alloc(64 * 1024, 32)
  socket.pause()
  for (let sent = 0; sent < bytes; sent += chunk.length)
    if (!socket.write(chunk.subarray(0, bytes - sent))) await once(socket, 'drain')
  return text(socket)
}

test.each([
  ['too large', adminKey, '413', 39],
  ['without a valid key', 'wrong', '401', 12],
])(
  'a client that sends a large body first sees why the node rejects it: %s',
  heavy,
  async (_what, key, status, mebibytes) => {
    const { app } = await createGuardedTestbed()
    await app.listen({ host: '127.0.0.1', port: 0 })
    const { port } = app.server.address() as { readonly port: number }
    const response = await sendFirst(port, key, mebibytes * 1024 * 1024)
    expect(response).toMatch(new RegExp(`^HTTP/1\\.1 ${status} `))
    expect(response).toContain('"detail"')
  },
)
