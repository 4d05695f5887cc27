import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { createServer, get, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setImmediate } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { EventRelay } from '../../../src/http/workers/event-relay.ts'
import { proxyTo } from '../../../src/http/workers/proxy-to.ts'
import { type EventBatch, RelayedStreams } from '../../../src/http/workers/relayed-streams.ts'
import { heavy } from '../../support/heavy.ts'

const events = 'text/event-stream'

/** Starts a worker whose main thread listens after `listen`. */
async function startWorker(stalledMs?: number) {
  const folder = await mkdtemp(join(tmpdir(), 'flags-proxy-'))
  const main = createServer()
  let path = join(folder, 'deleted')
  const relayed = new RelayedStreams()
  const batches: EventBatch[] = []
  const relay: EventRelay = new EventRelay((id) => void setImmediate().then(() => resume([id])))
  const resume = relayed.connect((batch) => {
    batches.push(batch)
    relay.take(structuredClone(batch))
  })
  const worker = createServer(
    proxyTo(
      () => path,
      relay,
      () => {},
      stalledMs,
    ),
  )
  onTestFinished(async () => {
    for (const server of [main, worker]) server.close().closeAllConnections()
    await rm(folder, { recursive: true })
  })
  await once(worker.listen(0, '127.0.0.1'), 'listening')
  async function listen() {
    await once(main.listen(join(folder, 'new')), 'listening')
    path = join(folder, 'new')
  }
  return {
    main,
    worker,
    listen,
    relay,
    relayed,
    batches,
    url: `http://127.0.0.1:${(worker.address() as AddressInfo).port}`,
  }
}

/** Returns one response as the main thread sends it, as the worker passes it on, and as the client receives it. */
async function openResponse(type: string, stalledMs?: number) {
  const started = await startWorker(stalledMs)
  await started.listen()
  return { ...started, ...(await respond(started, type)) }
}

async function respond({ main, worker, relayed, url }: Awaited<ReturnType<typeof startWorker>>, type: string) {
  const request = get(url)
  const [, passed] = (await once(worker, 'request')) as [unknown, ServerResponse]
  /** The bytes that waited in the worker after each silence of the connection. */
  const silences: number[] = []
  passed.socket?.prependListener('timeout', () => silences.push(passed.writableLength))
  const [, response] = (await once(main, 'request')) as [unknown, ServerResponse]
  const sent = type === events ? relayed.openSink(response) : response
  response.writeHead(200, { 'content-type': type }).flushHeaders()
  const [received] = (await once(request, 'response')) as [IncomingMessage]
  return { sent, passed, received, silences }
}

test('a request waits while the deleted socket of the main thread is replaced', async () => {
  const { main, worker, listen, url } = await startWorker()
  main.on('request', (request, response) => void request.pipe(response))
  const response = fetch(url, { method: 'POST', body: 'a flag' })
  await once(worker, 'request')
  await listen()
  expect(await (await response).text()).toBe('a flag')
})

test('small and large events arrive in order, before the end of their stream', async () => {
  const { sent, received } = await openResponse(events)
  expect(Object.keys(received.headers).join()).not.toContain('relayed')
  const all = text(received)
  const frames = [10, 5_000, 20, 3_000_000, 30, 40].map((bytes, i) => `data: ${String(i).repeat(bytes)}\n\n`)
  for (const frame of frames) await setImmediate(sent.write(Buffer.from(frame)))
  sent.end()
  expect((await all) === frames.join('')).toBe(true)
})

test.each([events, 'application/json'])('%s that breaks in the main thread breaks for its client', async (type) => {
  const { sent, received } = await openResponse(type)
  sent.destroy()
  await expect(text(received)).rejects.toThrow('aborted')
})

test.each([events, 'application/json'])('%s that its client closes ends in the main thread', async (type) => {
  const { sent, received } = await openResponse(type)
  received.destroy()
  await expect.poll(() => sent.closed).toBe(true)
})

test('a worker that ends its streams drops the events that follow, and ends them in the main thread', async () => {
  const { sent, received, relay } = await openResponse(events)
  sent.write('data: late\n\n')
  relay.endAll()
  expect(await text(received)).toBe('')
  await expect.poll(() => sent.closed).toBe(true)
})

test('a worker keeps little of an unread response, and closes it', heavy, async () => {
  const { sent, passed, silences } = await openResponse('application/json', 200)
  sent.write(Buffer.alloc(50_000_000))
  await expect.poll(() => passed.closed).toBe(true)
  expect(silences.at(-1)).toBeGreaterThan(0)
  expect(silences.at(-1)).toBeLessThan(200_000)
})

test('a worker keeps little of unread events, and closes their stream', async () => {
  const { sent, silences } = await openResponse(events, 200)
  const frame = Buffer.alloc(8_000)
  for (let i = 0; i < 6_000; i++) sent.write(frame)
  await once(sent, 'close')
  expect(silences.at(-1)).toBeGreaterThan(0)
  expect(silences.at(-1)).toBeLessThan(20_000)
})

test(
  'slow readers share one copy of a large frame, which counts as unsent until they have read it',
  heavy,
  async () => {
    const first = await openResponse(events)
    const second = await respond(first, events)
    const { batches } = first
    const frame = Buffer.alloc(30_000_000)
    for (const { sent, passed } of [first, second]) {
      sent.write(frame)
      await expect.poll(() => passed.writableLength).toBeGreaterThan(0)
      expect(sent.writableLength).toBe(frame.length)
    }
    const numbers = batches.flatMap(({ frames }) => [...frames.keys()])
    expect(numbers).toHaveLength(1)
    first.received.resume()
    await expect.poll(() => first.sent.writableLength).toBe(0)
    expect(batches.flatMap(({ released }) => released)).toEqual([])
    second.received.destroy()
    await expect.poll(() => batches.flatMap(({ released }) => released)).toEqual(numbers)
  },
)

test('a silent stream stays open', async () => {
  const { sent, received, silences } = await openResponse(events, 200)
  await expect.poll(() => silences).toEqual([0])
  sent.end('data: still here\n\n')
  expect(await text(received)).toBe('data: still here\n\n')
})
