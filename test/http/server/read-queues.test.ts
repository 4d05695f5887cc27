import type { FastifyRequest } from 'fastify'
import { expect, test, vi } from 'vitest'
import { ReadQueue } from '../../../src/http/server/read-queues.ts'

test('a read waits for its slot, and is skipped if its client has left by then', async () => {
  const queue = new ReadQueue(1)
  const first = Promise.withResolvers<string>()
  const socket = { destroyed: false }
  const [start, abandoned, last] = [vi.fn(() => first.promise), vi.fn(), vi.fn(() => 'last')]
  const results = Promise.allSettled([
    queue.run(start),
    queue.run(abandoned, { raw: { socket } } as FastifyRequest),
    queue.run(last),
  ])

  await vi.waitFor(() => expect(start).toHaveBeenCalled())
  expect(last).not.toHaveBeenCalled()
  socket.destroyed = true
  first.resolve('first')

  expect(await results).toMatchObject([{ value: 'first' }, { status: 'rejected' }, { value: 'last' }])
  expect(abandoned).not.toHaveBeenCalled()
})
