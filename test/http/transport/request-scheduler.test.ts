import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { pipelinedMax, queuedBytesMax, requestsSliceMs } from '../../../src/base/limits.ts'
import { forEachYielding } from '../../../src/base/pauses/yield-every.ts'
import { createRequestScheduler } from '../../../src/http/transport/request-scheduler.ts'

const requestOf = (socket: object) => ({ socket, headers: {} }) as IncomingMessage
const response = {} as ServerResponse

function work(ms: number): void {
  const endMs = performance.now() + ms
  while (performance.now() < endMs);
}

test('requests that take long are taken up in their order, and everybody else gets a turn between them', async () => {
  const taken: IncomingMessage[] = []
  const { onRequest: listener } = createRequestScheduler(
    (request) => {
      taken.push(request)
      work(2 * requestsSliceMs)
    },
    () => undefined,
  )
  const requests = Array.from({ length: 10 }, () => requestOf({}))
  for (const request of requests) listener(request, response)
  let most = taken.length
  while (taken.length < requests.length) {
    const before = taken.length
    await nextTurn()
    most = Math.max(most, taken.length - before)
  }
  expect(taken).toEqual(requests)
  expect(most).toBe(1)
})

test('a request is processed when all input of its turn was read, so that its body has arrived', async () => {
  const steps: unknown[] = []
  const { onRequest, take } = createRequestScheduler(
    ({ url }) => void steps.push(url),
    () => undefined,
  )
  const socket = {} as Socket
  const find = (url: string) => onRequest({ socket, url, headers: {} } as IncomingMessage, response)
  take(socket, () => {
    find('first')
    find('second')
    steps.push('bodies')
  })
  await expect.poll(() => steps).toEqual(['bodies', 'first', 'second'])
})

test('who waits and hangs up is not answered, and who sends too much at once is cut off', async () => {
  let [taken, cuts] = [0, 0]
  const { onRequest: listener } = createRequestScheduler(
    () => {
      taken++
      work(2 * requestsSliceMs)
    },
    () => cuts++,
  )
  const gone = { destroyed: false }
  listener(requestOf({}), response)
  listener(requestOf(gone), response)
  gone.destroyed = true
  for (let i = 0; i < 5; i++) await nextTurn()
  expect(taken).toBe(1)

  const greedy = { destroyed: false, destroy: () => (greedy.destroyed = true) }
  for (let i = 0; i < pipelinedMax + 10; i++) listener(requestOf(greedy), response)
  expect([cuts, greedy.destroyed]).toEqual([1, true])
})

test('while connections come in, a turn takes up one request, so that the next of them is accepted soon', async () => {
  let taken = 0
  const { onRequest, onConnection } = createRequestScheduler(
    () => {
      taken++
      work(requestsSliceMs / 2)
      onConnection()
    },
    () => undefined,
  )
  const all = 10
  for (let i = 0; i < all; i++) onRequest(requestOf({}), response)
  let most = taken
  while (taken < all) {
    const before = taken
    await nextTurn()
    most = Math.max(most, taken - before)
  }
  expect(most).toBe(1)
})

test('a request waits neither for a burst of others nor for the end of long work', async () => {
  const { take } = createRequestScheduler(
    () => undefined,
    () => undefined,
  )
  const order: string[] = []
  const slow = (name: string) => () => {
    order.push(name)
    work(2 * requestsSliceMs)
  }
  take({} as Socket, slow('burst'), true)
  const longWork = forEachYielding(Array.from({ length: 30 }), slow('step'), 0)
  for (let i = 0; i < 30; i++) take({} as Socket, slow('burst'), true)
  take({} as Socket, slow('evaluation'))
  await longWork
  await expect.poll(() => order.length).toBe(62)
  expect(order.indexOf('evaluation')).toBeLessThan(8)
})

test('the oldest requests are processed early when the queue exceeds its memory budget', async () => {
  const taken: number[] = []
  const { take } = createRequestScheduler(
    () => undefined,
    () => undefined,
  )
  take({} as Socket, () => work(2 * requestsSliceMs))
  for (const id of [1, 2, 3, 4]) take({} as Socket, () => taken.push(id), false, queuedBytesMax / 2)
  await new Promise((resolve) => process.nextTick(resolve))
  expect(taken).toEqual([1, 2])
  await expect.poll(() => taken).toEqual([1, 2, 3, 4])
})
