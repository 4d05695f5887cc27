import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { handleBrokenRequest } from '../../../src/http/server/errors.ts'
import { limitSilence } from '../../../src/http/transport/limit-silence.ts'
import { heavy } from '../../support/heavy.ts'

const silenceMs = 300

interface Upload {
  readonly chunks: number
  readonly gapMs: number
  readonly workMs?: number
  readonly onError?: typeof handleBrokenRequest
}

/** Sends `chunks` bytes, one every `gapMs`. The server responds after `workMs`. */
async function upload({ chunks, gapMs, workMs = 0, onError = handleBrokenRequest }: Upload) {
  const server = createServer((request, response) => {
    void text(request)
      .then((body) => delay(workMs, body))
      .then((body) => response.end(`${body.length} bytes`))
      .catch(() => undefined)
  })
  limitSilence(server, silenceMs)
  server.on('clientError', onError)
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close())
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1')
  socket.write('POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: 10\r\n\r\n')
  const response = text(socket)
  for (let i = 0; i < chunks; i++) {
    await delay(gapMs)
    socket.write('x')
  }
  return response
}

test('a slow upload may take longer than the limit for silence', async () => {
  expect(await upload({ chunks: 10, gapMs: silenceMs / 5 })).toContain('10 bytes')
})

test('an upload goes on after the node was busy for longer than the limit', heavy, async () => {
  const response = upload({ chunks: 10, gapMs: silenceMs / 5 })
  await delay(silenceMs / 2)
  const endMs = performance.now() + 2 * silenceMs
  while (performance.now() < endMs);
  expect(await response).toContain('10 bytes')
})

test('a client that stops sending gets 408', async () => {
  expect(await upload({ chunks: 5, gapMs: 1 })).toMatch(/^HTTP\/1\.1 408 .*"code":"MALFORMED"/s)
})

test('a response may take longer than the limit for silence', async () => {
  const onError = vi.fn(handleBrokenRequest)
  expect(await upload({ chunks: 10, gapMs: 1, workMs: 2 * silenceMs, onError })).toContain('10 bytes')
  // After an error, the node would still send the response, but then close the connection.
  expect(onError).not.toHaveBeenCalled()
})
