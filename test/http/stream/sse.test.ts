import { once } from 'node:events'
import { createServer, get, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { Writable } from 'node:stream'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { streamBacklogBytesMax, streamStalledMs, streamsBacklogBytesMax, streamsMax } from '../../../src/base/limits.ts'
import { createEventStreams, eventFrame, type StreamOptions } from '../../../src/http/stream/sse.ts'
import { SharedQuota } from '../../../src/http/transport/shared-quota.ts'

afterEach(() => {
  vi.useRealTimers()
})

function createStreams() {
  const warnings: unknown[] = []
  const logger = { warn: (line: unknown) => void warnings.push(line) }
  const budgets = { byKey: new SharedQuota(streamsMax), byAddress: new SharedQuota(streamsMax) }
  const streams = createEventStreams({ ...budgets, logger })
  onTestFinished(() => streams.close())
  return { streams, warnings, ...budgets }
}

/** A reader that accepts a frame immediately if `reads` is true, and none otherwise. */
class Reader extends Writable {
  reads = true
  heard = ''
  #waiting: (() => void)[] = []

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    const take = () => {
      this.heard += chunk.toString()
      done()
    }
    if (this.reads) take()
    else this.#waiting.push(take)
  }

  readAll(): void {
    this.reads = true
    for (const take of this.#waiting.splice(0)) take()
  }
}

function options(sink: Writable, more: Partial<StreamOptions> = {}): StreamOptions {
  const start = () => undefined
  const catchUp = () => undefined
  const endsMs = Number.POSITIVE_INFINITY
  return { sink, start, key: 'key', address: '10.0.0.1', isAdmitted: () => true, endsMs, catchUp, ...more }
}

const kilobyte = eventFrame('change', 'ab', 'x'.repeat(1_000))

test('a frame has an event, an id and one line of data, for any data', () => {
  expect(eventFrame('change', 'ab', { text: 'two\nlines' }).toString()).toBe(
    'event: change\nid: ab\ndata: {"text":"two\\nlines"}\n\n',
  )
})

test('a stream begins with the time to wait before coming back, and gets what is pushed', () => {
  const reader = new Reader()
  const stream = createStreams().streams.open(options(reader))
  expect(stream.push(eventFrame('a', '1', 2))).toBe(true)
  expect(reader.heard).toBe('retry: 1000\n\nevent: a\nid: 1\ndata: 2\n\n')
})

test('a quiet stream gets a comment every 15 s', () => {
  vi.useFakeTimers()
  const reader = new Reader()
  createStreams().streams.open(options(reader))
  vi.advanceTimersByTime(14_999)
  expect(reader.heard).not.toContain('still here')
  vi.advanceTimersByTime(1)
  expect(reader.heard).toContain(': still here\n\n')
})

test('a stream ends when its key expires, and receives nothing afterwards', () => {
  vi.useFakeTimers()
  const { streams } = createStreams()
  const reader = new Reader()
  const stream = streams.open(options(reader, { endsMs: Date.now() + 2_500 }))
  vi.advanceTimersByTime(2_499)
  expect(stream.push(kilobyte)).toBe(true)
  vi.advanceTimersByTime(1)
  expect([stream.push(kilobyte), reader.writableEnded]).toEqual([false, true])
})

test('a reader that falls behind is sent nothing more until it has read all, and then what it missed, once', () => {
  const { streams } = createStreams()
  const [slow, quick] = [new Reader(), new Reader()]
  const catchUp = vi.fn((): void => void stream.push(eventFrame('resync', 'cd', 0)))
  const stream = streams.open(options(slow, { catchUp }))
  const beside = streams.open(options(quick))
  slow.reads = false
  const sent = Array.from({ length: 100 }, () => [stream.push(kilobyte), beside.push(kilobyte)])
  expect(sent.every(([, toQuick]) => toQuick)).toBe(true)
  expect(slow.writableLength).toBeLessThanOrEqual(streamBacklogBytesMax + kilobyte.length)
  expect(catchUp).not.toHaveBeenCalled()
  slow.readAll()
  expect(catchUp).toHaveBeenCalledOnce()
  expect(slow.heard.endsWith('event: resync\nid: cd\ndata: 0\n\n')).toBe(true)
  expect(streams.counters()).toMatchObject({ caughtUp: 1, overBudget: 0, stalled: 0 })
  expect(stream.push(kilobyte)).toBe(true)
})

test('a slow reader receives the missed events when it reads again', async () => {
  const { streams } = createStreams()
  const opened: { push(frame: Buffer): boolean }[] = []
  const server = createServer((_request, sink) => {
    const start = () => void sink.writeHead(200)
    const stream = streams.open(
      options(sink, { start, catchUp: (): void => void stream.push(Buffer.from('the rest')) }),
    )
    opened.push(stream)
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const [response] = (await once(get({ port: (server.address() as AddressInfo).port }), 'response')) as [
    IncomingMessage,
  ]
  // The system buffers some MB for a connection that is not read.
  for (let sent = 0; opened[0]?.push(kilobyte); sent++) {
    expect(sent).toBeLessThan(100_000)
    if (sent % 100 === 0) await new Promise((resolve) => setImmediate(resolve))
  }
  expect(streams.counters()).toMatchObject({ behind: 1, caughtUp: 0 })
  let heard = ''
  response.setEncoding('utf8').on('data', (text: string) => {
    heard = (heard + text).slice(-100)
  })
  await expect.poll(() => heard).toContain('\n\nthe rest')
  expect(streams.counters()).toMatchObject({ behind: 0, caughtUp: 1 })
  expect(opened[0]?.push(kilobyte)).toBe(true)
  response.destroy()
  await expect.poll(() => streams.count).toBe(0)
})

test('all streams share one buffer of a frame', () => {
  const { streams } = createStreams()
  const seen = new Set<Buffer>()
  const sinks = Array.from({ length: 10 }, () => {
    const sink = new Writable({ write: (chunk: Buffer, _encoding, done) => done(void seen.add(chunk) as undefined) })
    return streams.open(options(sink))
  })
  seen.clear()
  for (const stream of sinks) stream.push(kilobyte)
  expect([...seen]).toEqual([kilobyte])
  expect([...seen][0]).toBe(kilobyte)
})

test('when too much waits in all streams together, those are cut off that have not read for longest', () => {
  vi.useFakeTimers({ toFake: ['performance', 'setInterval'] })
  const { streams, warnings } = createStreams()
  const perReader = streamBacklogBytesMax + kilobyte.length
  const count = Math.ceil((1.5 * streamsBacklogBytesMax) / perReader)
  const readers = Array.from({ length: count }, (_, i) => {
    vi.advanceTimersByTime(1)
    const reader = new Reader()
    const stream = streams.open(options(reader, { key: `key-${i % 100}`, address: `10.0.0.${i % 100}` }))
    reader.reads = false
    return { reader, stream }
  })
  const waiting = () => readers.reduce((sum, { reader }) => sum + (reader.destroyed ? 0 : reader.writableLength), 0)
  for (let i = 0; i < 20; i++) {
    for (const { stream } of readers) {
      stream.push(kilobyte)
    }
    expect(waiting()).toBeLessThanOrEqual(streamsBacklogBytesMax + kilobyte.length)
  }
  const cut = readers.map(({ reader }) => reader.destroyed)
  expect(cut.indexOf(false)).toBe(streams.counters().overBudget)
  expect(cut.lastIndexOf(true)).toBe(cut.indexOf(false) - 1)
  expect(streams.count).toBe(count - streams.counters().overBudget)
  expect(warnings).toHaveLength(1)
})

test('streams that wait for the same large frames stay open, also with TLS', () => {
  const frames = [streamsBacklogBytesMax + 1, streamsBacklogBytesMax / 4].map((bytes) => Buffer.alloc(bytes))
  const openAfter = (socket: object) => {
    const { streams } = createStreams()
    for (let i = 0; i < 50; i++) {
      const reader = Object.assign(new Reader(), { socket })
      const stream = streams.open(options(reader))
      reader.reads = false
      stream.push(frames[i % 2] as Buffer)
    }
    return streams.count
  }
  expect(openAfter(new Writable())).toBe(50)
  expect(openAfter(Object.assign(new Writable(), { encrypted: true }))).toBe(50)
})

test('with TLS, a stream holds one slice of a large frame, and receives nothing else until its end', async () => {
  const reader = Object.assign(new Reader(), { socket: Object.assign(new Writable(), { encrypted: true }) })
  const stream = createStreams().streams.open(
    options(reader, { catchUp: (): void => void stream.push(Buffer.from('the rest')) }),
  )
  const frame = eventFrame('put', 'ab', 'x'.repeat(100_000))
  reader.reads = false
  expect([stream.push(frame, 'own'), stream.push(kilobyte)]).toEqual([true, false])
  expect(reader.writableLength).toBe(16 * 1024)
  reader.readAll()
  await expect.poll(() => reader.heard).toBe(`retry: 1000\n\n${frame}ownthe rest`)
})

test('a stream that is not read for a minute is closed', () => {
  vi.useFakeTimers()
  const { streams } = createStreams()
  const reader = new Reader()
  const stream = streams.open(options(reader))
  reader.reads = false
  stream.push(kilobyte)
  vi.advanceTimersByTime(streamStalledMs)
  expect(reader.destroyed).toBe(false)
  vi.advanceTimersByTime(15_000)
  expect(reader.destroyed).toBe(true)
  expect(streams.counters()).toMatchObject({ stalled: 1 })
})

test('a key or address cannot have more streams than are free, and the error states this', async () => {
  const { streams, byKey, byAddress } = createStreams()
  const places: Reader[] = []
  const openAll = (key: (i: number) => string, address: (i: number) => string) => {
    for (let i = 0; ; i++) {
      const reader = new Reader()
      try {
        streams.open(options(reader, { key: key(i), address: address(i) }))
      } catch (error) {
        return { opened: i, error }
      }
      places.push(reader)
    }
  }
  const greedy = openAll(
    () => 'greedy',
    (i) => `10.0.0.${i % 250}`,
  )
  expect(greedy.opened).toBe(streamsMax / 2)
  expect(greedy.error).toMatchObject({ code: 'OVERLOADED', message: expect.stringContaining('This key has 5000') })
  const crowd = openAll(
    (i) => `key-${i}`,
    () => '10.9.9.9',
  )
  expect(crowd.opened).toBe(streamsMax / 4)
  expect(crowd.error).toMatchObject({ code: 'OVERLOADED', message: expect.stringContaining('This address has 2500') })
  expect([byKey.used, byAddress.used, streams.count]).toEqual([7_500, 7_500, 7_500])
  for (const reader of places) reader.destroy()
  await expect.poll(() => [byKey.used, byAddress.used, streams.count]).toEqual([0, 0, 0])
})

test('closing ends every stream after what was sent', async () => {
  const { streams, byKey } = createStreams()
  const reader = new Reader()
  const stream = streams.open(options(reader))
  stream.push(Buffer.from('last'))
  streams.close()
  await expect.poll(() => reader.closed).toBe(true)
  expect(reader.heard).toBe('retry: 1000\n\nlast')
  expect(stream.push(kilobyte)).toBe(false)
  expect([streams.count, byKey.used]).toEqual([0, 0])
})
