import { expect, test } from 'vitest'
import { deliveriesMax } from '../../../src/base/limits.ts'
import type { RegisterChange } from '../../../src/base/register.ts'
import { DeliveryMarks } from '../../../src/features/webhooks/delivery-marks.ts'
import { heavy } from '../../support/heavy.ts'

function twoNodes() {
  const clock = { ms: 0 }
  const published: RegisterChange[] = []
  const monotonicMs = () => clock.ms
  const first = new DeliveryMarks({ run: 'run1', publish: (changes) => void published.push(...changes), monotonicMs })
  const second = new DeliveryMarks({ run: 'run2', publish: () => undefined, monotonicMs })
  /** Delivers the latest version of each register that the first node has written since the last call. */
  const hear = () => {
    first.publishFinished('hook')
    first.flush(true)
    for (const [key, value] of new Map(published.splice(0).map((change) => [change.key, change.value])))
      second.take(key, value)
  }
  return { clock, first, second, published, hear }
}

const idOf = (message: number) => message.toString(16).padStart(16, '0').padEnd(32, '0')

test('one node at a time sees to a webhook, and another once it is silent', () => {
  const { clock, first, second, hear } = twoNodes()
  expect(first.claim('hook')).toBe(true)
  hear()
  expect(second.claim('hook')).toBe(false)
  expect(second.claim('another')).toBe(true)
  clock.ms = 50_000
  expect(first.claim('hook')).toBe(true)
  hear()
  clock.ms = 100_000
  expect(second.claim('hook')).toBe(false)
  clock.ms = 111_000
  expect(second.claim('hook')).toBe(true)
})

test('what one node has done with is known to the other, as many messages as can wait at a node', () => {
  const { first, second, hear } = twoNodes()
  const count = deliveriesMax + 2_000
  for (let message = 0; message < count; message++) {
    first.finish('hook', idOf(message))
    if (message % 700 === 0) hear()
  }
  hear()
  const known = Array.from({ length: count }, (_, message) => second.isDone('hook', idOf(message)))
  expect(known.slice(-deliveriesMax).every(Boolean)).toBe(true)
  expect(known.slice(0, 800).some(Boolean)).toBe(false)
  expect(second.isDone('another', idOf(count - 1))).toBe(false)
})

test('finished messages are published once a second, because an import has thousands', () => {
  const published: RegisterChange[] = []
  const clock = { ms: 0 }
  const publish = (changes: readonly RegisterChange[]) => void published.push(...changes)
  const marks = new DeliveryMarks({ run: 'run1', publish, monotonicMs: () => clock.ms })
  for (let message = 0; message < 640; message++) {
    clock.ms += 5
    marks.finish('hook', idOf(message))
  }
  marks.publishFinished('hook')
  // Ten pages, of which three were published before they were full.
  expect(published.length).toBeLessThanOrEqual(13)
})

test('another node does not take over 50 webhooks while the first one delivers an import, or after it', heavy, () => {
  const { clock, first, second, published } = twoNodes()
  const webhooks = Array.from({ length: 50 }, (_, index) => `hook${index}`)
  const [messages, seconds] = [2_000, 50]
  const onTheWay = new Map<string, Uint8Array | null>()
  /** Passes a second, in which gossip delivers 16 registers. */
  const pass = () => {
    clock.ms += 1_000
    first.flush()
    for (const { key, value } of published.splice(0)) {
      // A newer value does not keep the place of the older one.
      onTheWay.delete(key)
      onTheWay.set(key, value)
    }
    for (const [key, value] of [...onTheWay].slice(0, 16)) {
      onTheWay.delete(key)
      second.take(key, value)
    }
  }
  for (let message = 0; message < messages; message++) {
    for (const webhook of webhooks) {
      first.claim(webhook)
      first.finish(webhook, idOf(message))
    }
    if (message % (messages / seconds) > 0) continue
    pass()
    if (clock.ms > 30_000) expect(webhooks.filter((webhook) => second.claim(webhook))).toEqual([])
  }
  for (const webhook of webhooks) first.publishFinished(webhook)
  for (let after = 0; after < 40; after++) pass()
  expect(webhooks.filter((webhook) => second.claim(webhook) || !second.isDone(webhook, idOf(messages - 1)))).toEqual([])
})

test('foreign registers are ignored', () => {
  const { second } = twoNodes()
  for (const text of ['no JSON', '{}', '7', 'null']) {
    second.take('hook|run3|hook.0', new TextEncoder().encode(text))
    expect(second.isDone('hook', idOf(1))).toBe(false)
  }
})

test('the last messages are listed newest first, also those of the same millisecond', () => {
  const { first, second, hear } = twoNodes()
  const at = '2026-12-01T00:00:00.000Z'
  for (const id of ['a', 'b', 'c'])
    first.attempted('hook', { id, type: 'flag.changed', at, delivered: true, answer: '204' })
  first.settled('hook')
  hear()
  for (const marks of [first, second]) expect(marks.recent('hook').map(({ id }) => id)).toEqual(['c', 'b', 'a'])
})

test('finished messages stay finished after a change of the run, and their registers are not overwritten', () => {
  const { first, second, hear } = twoNodes()
  first.finish('hook', idOf(1))
  hear()
  first.changeRun('run3')
  first.finish('hook', idOf(2))
  hear()
  for (const marks of [first, second])
    expect([1, 2, 3].map((message) => marks.isDone('hook', idOf(message)))).toEqual([true, true, false])
})
