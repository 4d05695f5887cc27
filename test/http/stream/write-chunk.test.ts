import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type RequestListener, request } from 'node:http'
import https from 'node:https'
import { type AddressInfo, connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test, vi } from 'vitest'
import { writeChunk } from '../../../src/http/stream/write-chunk.ts'

const ignore = () => undefined

async function serve(listener: RequestListener): Promise<number> {
  const server = createServer(listener).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close().closeAllConnections())
  await once(server, 'listening')
  return (server.address() as AddressInfo).port
}

const get = async (port: number) => (await once(request({ port, host: '127.0.0.1' }).end(), 'response'))[0]

test('clients of HTTP/1.1 and 1.0 receive small and large data in the order in which it was written', async () => {
  const parts = ['first', 'ü', 'x'.repeat(4_095), 'x'.repeat(10_000), '', 'after a large one', 'last']
  const port = await serve(async (_request, response) => {
    response.write('greeting')
    for (const part of parts) {
      writeChunk(response, Buffer.from(part), '?', ignore)
      writeChunk(response, Buffer.from('!'), '', ignore)
      await new Promise(setImmediate)
    }
    response.end()
  })
  const whole = `greeting${parts.map((part) => `${part}?!`).join('')}`

  expect(await text(await get(port))).toBe(whole)
  const older = connect(port, '127.0.0.1').setEncoding('utf8')
  older.write('GET / HTTP/1.0\r\n\r\n')
  expect((await text(older)).split('\r\n\r\n')[1]).toBe(whole)
})

test('small data skips the stream of the connection, for which Node.js must provide the file descriptor', async () => {
  const port = await serve(async (_request, response) => {
    response.flushHeaders()
    await new Promise(setImmediate)
    const write = vi.spyOn(response.socket!, 'write')
    writeChunk(response, Buffer.from('writes: '), '', ignore)
    response.end(String(write.mock.calls.length))
  })
  expect(await text(await get(port))).toBe('writes: 0')
})

test('a client of HTTPS receives the data encrypted', async () => {
  const [cert, key] = ['cert', 'key'].map((kind) =>
    readFileSync(new URL(`../fixtures/first.${kind}.pem`, import.meta.url)),
  )
  const server = https.createServer({ cert, key }, async (_request, response) => {
    await new Promise((written) => response.write('greeting', written))
    writeChunk(response, Buffer.from(' secret'), '?', ignore)
    response.end()
  })
  onTestFinished(() => void server.close().closeAllConnections())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const [response] = await once(https.get({ port, host: '127.0.0.1', rejectUnauthorized: false }), 'response')
  expect(await text(response)).toBe('greeting secret?')
})

test('a client that reads late receives all data, and the writer learns when it has left', async () => {
  const parts: string[] = []
  const onFlushed = vi.fn()
  const port = await serve(async (_request, response) => {
    await new Promise((written) => response.write('greeting', written))
    // Fills the connection, and adds some more.
    while (response.writableLength < 10_000) {
      const part = `${parts.length} `.padEnd(3_001, 'x')
      parts.push(part)
      writeChunk(response, Buffer.from(part), '', onFlushed)
    }
    response.end()
  })
  const received = await text(await get(port))
  expect(received === `greeting${parts.join('')}`).toBe(true)
  expect(onFlushed).toHaveBeenCalled()
})

test('data for a closed connection does not reach the next one', async () => {
  let writeToClosed: (() => void) | undefined
  const port = await serve(async (_request, response) => {
    await new Promise((written) => response.write('own', written))
    if (writeToClosed) {
      writeToClosed()
      response.end()
      return
    }
    writeToClosed = () => writeChunk(response, Buffer.from('foreign'), '', ignore)
    response.destroy()
  })
  await expect(text(await get(port))).rejects.toThrow('aborted')
  expect(await text(await get(port))).toBe('own')
})
