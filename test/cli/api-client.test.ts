import { once } from 'node:events'
import { createServer as createHttpServer, type RequestListener } from 'node:http'
import { type AddressInfo, createServer } from 'node:net'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test, vi } from 'vitest'
import { createApiClient } from '../../src/cli/connection/api-client.ts'
import { collectGarbage } from '../support/collect-garbage.ts'
import { heavy } from '../support/heavy.ts'
import { startFakeNode } from './fake-node.ts'

/** Starts a node that accepts connections and never responds. */
async function startSilentNode(): Promise<string> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined)
    onTestFinished(() => void socket.destroy())
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

test('a read continues at the next node if the first one does not respond, and a change does not', async () => {
  const [silent, other] = [await startSilentNode(), await startFakeNode(200, { flags: [] })]
  const warnings: string[] = []
  const onWarning = (text: string) => void warnings.push(text)
  const access = { urls: `${silent},${other.url}`, silentMs: 50, onWarning }
  expect(await createApiClient(access).request({ method: 'GET', path: '/flags' })).toEqual({ flags: [] })
  const stop = new AbortController()
  const change = createApiClient(access).open({ method: 'POST', path: '/flags', body: '{}' }, stop.signal)
  // On a busy machine, the read also waits for the other node.
  await expect.poll(() => warnings).toContain(`still waiting for ${silent}: no response for 0.05 s`)
  stop.abort()
  await expect(change).rejects.toThrow('No node responds')
  expect(other.heard).toHaveLength(1)
})

test('a request continues at the next node if the first one is not ready, but not a change that can take effect', async () => {
  const problem = { detail: 'waiting for discovery', code: 'NOT_READY' }
  const [starting, other] = [await startFakeNode(503, problem), await startFakeNode(200, { flags: [] })]
  const client = () => createApiClient({ urls: `${starting.url},${other.url}` })
  expect(await client().request({ method: 'GET', path: '/export' })).toEqual({ flags: [] })
  const change = { method: 'POST', path: '/flags' } as const
  expect(await client().request(change)).toEqual({ flags: [] })
  const stalled = await startFakeNode(503, { detail: 'The disk does not respond.', code: 'WRITE_UNCONFIRMED' })
  await expect(createApiClient({ urls: `${stalled.url},${other.url}` }).request(change)).rejects.toThrow('The disk')
  await expect(createApiClient({ urls: starting.url }).request({ method: 'GET', path: '/export' })).rejects.toThrow(
    'waiting for discovery',
  )
})

test('a body stays readable while a command opens its file, also after a garbage collection', heavy, async () => {
  const { url } = await startFakeNode(200, { flags: [] })
  const bodyOf = ({ body }: Response) => body as ReadableStream<Uint8Array>
  const body = await createApiClient({ urls: url }).open({ method: 'GET', path: '/backup' }).then(bodyOf)
  // Shows when `fetch` has canceled the bodies of collected responses.
  const unprotected = await fetch(url).then(bodyOf)
  await vi.waitFor(() => {
    collectGarbage()
    expect(Readable.isDisturbed(unprotected as never)).toBe(true)
  }, 60_000)
  expect(await text(body)).toBe('{"flags":[]}')
})

test.each([
  ['NOT_READY', 9],
  ['WRITE_UNCONFIRMED', 1],
])('a write that gets %s is sent to the same URL %i times', async (code, times) => {
  const { url, heard } = await startFakeNode(503, { detail: 'refused', code })
  await expect(createApiClient({ urls: url }).request({ method: 'POST', path: '/flags' })).rejects.toThrow('refused')
  expect(heard).toHaveLength(times)
})

test('a request with a timeout gives up on a hung node', async () => {
  const api = createApiClient({ urls: await startSilentNode() })
  await expect(api.request({ method: 'GET', path: '/flags', timeoutMs: 50 })).rejects.toThrow('No node responds')
})

test('a write that times out at a proxy says that it may still take effect', async () => {
  const { url } = await startFakeNode(504, '<h1>Gateway Time-out</h1>')
  await expect(createApiClient({ urls: url }).request({ method: 'POST', path: '/flags' })).rejects.toThrow(
    'may still take effect',
  )
})

async function startProxy(listener: RequestListener): Promise<string> {
  const server = createHttpServer(listener)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

test.each([301, 302, 303, 307, 308])(
  'behind a %i redirect, reads work and writes name the right URL',
  async (status) => {
    const node = await startFakeNode(200, { flags: [] })
    const urls = await startProxy(({ url }, response) => response.writeHead(status, { location: node.url + url }).end())
    const api = createApiClient({ urls })
    expect(await api.request({ method: 'GET', path: '/flags' })).toEqual({ flags: [] })
    await expect(api.request({ method: 'PATCH', path: '/flags/pay', body: '{}' })).rejects.toThrow(
      `Set FLAGS_URL or --url to ${node.url} `,
    )
  },
)

test('a dropped connection points to the proxy', async () => {
  const urls = await startProxy(({ socket }) => socket.destroy())
  await expect(createApiClient({ urls }).request({ method: 'GET', path: '/flags' })).rejects.toThrow('connection limit')
})
