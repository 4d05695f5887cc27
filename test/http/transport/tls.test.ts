import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer, request } from 'node:https'
import { type AddressInfo, connect } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { expect, onTestFinished, test, vi } from 'vitest'
import { handleBrokenRequest } from '../../../src/http/server/errors.ts'
import { createTestbed } from '../testbed.ts'
import { createCertificate } from './certificate.ts'

/** Sends a request over a new connection. Returns the status and the name in the certificate of the server. */
function ask(port: number): Promise<{ status: number | undefined; name: string | undefined; hsts: unknown }> {
  return new Promise((resolve, reject) => {
    const asked = request({ port, host: '127.0.0.1', path: '/flags', rejectUnauthorized: false, agent: false })
    asked.on('error', reject)
    asked.on('response', (response) => {
      const name = (response.socket as TLSSocket).getPeerCertificate().subject?.CN?.toString()
      response.resume()
      resolve({ status: response.statusCode, name, hsts: response.headers['strict-transport-security'] })
    })
    asked.end()
  })
}

async function listening(tls: { certFile: string; keyFile: string; lookMs: number }) {
  const bed = await createTestbed({ tls })
  await bed.app.listen({ host: '127.0.0.1', port: 0 })
  return { ...bed, port: (bed.app.server.address() as { port: number }).port }
}

test('a node with a certificate speaks HTTPS, and asks browsers to stay with it', async () => {
  const { port } = await listening({ ...createCertificate('first'), lookMs: 10 })
  expect(await ask(port)).toMatchObject({ status: 200, name: 'first', hsts: expect.stringContaining('max-age=') })
  await expect(fetch(`http://127.0.0.1:${port}/flags`)).rejects.toThrow()
})

test('a certificate that is replaced is used without a restart, and one that cannot be used changes nothing', async () => {
  const files = createCertificate('first')
  const { port, log } = await listening({ ...files, lookMs: 10 })
  writeFileSync(files.keyFile, 'not a key')
  await vi.waitFor(() => expect(JSON.stringify(log)).toContain('cannot be used'), { timeout: 60_000, interval: 10 })
  expect(await ask(port)).toMatchObject({ status: 200, name: 'first' })
  files.replace('second')
  await vi.waitFor(async () => expect(await ask(port)).toMatchObject({ status: 200, name: 'second' }), {
    timeout: 60_000,
    interval: 10,
  })
  expect(JSON.stringify(log)).not.toContain('PRIVATE KEY')
})

test('plain HTTP sends no HSTS; what is no evaluation tells browsers to keep their hands off', async () => {
  const { send } = await createTestbed()
  const read = await send('GET', '/flags')
  expect(read.headers).not.toHaveProperty('strict-transport-security')
  expect(read.headers).toMatchObject({
    'content-security-policy': "default-src 'none';frame-ancestors 'none'",
    'x-content-type-options': 'nosniff',
  })
  await send('POST', '/flags', { key: 'f' })
  expect((await send('GET', '/flags/f/evaluate')).headers).not.toHaveProperty('content-security-policy')
})

test('a connection that does not start its TLS handshake is closed, and does not keep the server open', async () => {
  const { certFile, keyFile } = createCertificate('first')
  const pem = { cert: readFileSync(certFile), key: readFileSync(keyFile) }
  const server = createServer({ ...pem, handshakeTimeout: 20 }).on('clientError', handleBrokenRequest)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const silent = connect((server.address() as AddressInfo).port, '127.0.0.1').resume()
  onTestFinished(() => void silent.destroy())
  await once(silent, 'close')
  server.close()
  await once(server, 'close')
})
