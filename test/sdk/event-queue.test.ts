import { randomBytes } from 'node:crypto'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { EventQueue } from '../../src/sdk/reports/event-queue.ts'
import { ExposureQueue } from '../../src/sdk/reports/exposure-queue.ts'
import { heavy } from '../support/heavy.ts'

const at = '2026-06-01T00:00:00.000Z'

/** Returns the events of the next report. */
const takeFrom = (queue: EventQueue) => JSON.parse(queue.take()?.text ?? '[]')

test('events leave the queue in their order, with the texts that they had', () => {
  const queue = new ExposureQueue(() => expect.unreachable())
  const context = { targetingKey: 'a\u0001b\u0085' }
  queue.expose({ flag: 'x', variation: 'on' }, context)
  queue.add({ event: 'buy', context, value: 9.5, at })
  context.targetingKey = 'changed later'
  expect(takeFrom(queue)).toEqual([
    { event: 'flags.exposure', exposure: { flag: 'x', variation: 'on' }, context: { targetingKey: 'a\u0001b\u0085' } },
    { event: 'buy', context: { targetingKey: 'a\u0001b\u0085' }, value: 9.5, at },
  ])
  expect(queue.isEmpty).toBe(true)
  expect(queue.take()).toBeUndefined()
})

test('more exposures than there are marks keep their flags', () => {
  const queue = new ExposureQueue(() => expect.unreachable())
  for (let i = 0; i < 100; i++) queue.expose({ flag: `flag-${i}`, variation: 'on' }, { targetingKey: 'u' })
  const flags = takeFrom(queue).map(({ exposure }: { exposure: { flag: string } }) => exposure.flag)
  expect(flags).toEqual(Array.from({ length: 100 }, (_, i) => `flag-${i}`))
})

test('300,000 subjects can wait, and the oldest are dropped and counted beyond 64 MB', heavy, () => {
  let dropped = 0
  const queue = new ExposureQueue((count) => {
    dropped += count
  })
  for (let i = 0; i < 300_000; i++) queue.expose({ flag: 'x', variation: 'on' }, { targetingKey: `user-${i}` })
  expect(dropped).toBe(0)
  const texts = Array.from({ length: 3 }, () => randomBytes(50_000).toString('hex'))
  for (let i = 0; i < 700; i++) queue.add({ event: texts[i % 3] ?? '', context: {}, at })
  expect(dropped).toBeGreaterThan(300_000)
  let taken = 0
  for (let report = queue.take(); report; report = queue.take()) taken += report.count
  expect(taken + dropped).toBe(300_700)
})

test('a context that JSON cannot represent is counted as dropped', () => {
  let dropped = 0
  const queue = new ExposureQueue((count) => {
    dropped += count
  })
  const circular: Record<string, unknown> = {}
  circular.self = circular
  queue.add({ event: 'buy', context: circular, at })
  expect([dropped, queue.isEmpty]).toEqual([1, true])
})

test('events that differ anywhere keep their texts', () => {
  fc.assert(
    fc.property(fc.array(fc.dictionary(fc.string(), fc.string())), (contexts) => {
      const queue = new ExposureQueue(() => expect.unreachable())
      for (const [index, context] of contexts.entries())
        queue.expose({ flag: 'x', variation: index % 3 ? 'on' : 'off' }, { targetingKey: `user-${index}`, ...context })
      const taken: object[] = []
      while (!queue.isEmpty) taken.push(...takeFrom(queue))
      const expected = contexts.map((context, index) => ({
        event: 'flags.exposure',
        exposure: { flag: 'x', variation: index % 3 ? 'on' : 'off' },
        context: JSON.parse(JSON.stringify({ targetingKey: `user-${index}`, ...context })),
      }))
      expect(taken).toEqual(expected)
    }),
  )
})
