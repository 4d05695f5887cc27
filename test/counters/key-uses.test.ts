import { expect, test } from 'vitest'
import { KeyUses } from '../../src/counters/key-uses.ts'

const minuteMs = 60_000
const startMs = 1_000_000 * minuteMs

/** Creates a node whose key uses the test controls. */
function using(run: string) {
  const used = new Map<string, number>()
  const uses = new KeyUses(run)
  uses.feedFrom(() => used)
  return { used, uses }
}

test('each node knows when a key was last used at any of them', () => {
  const [a, b] = [using('aaaaaaaa00000001'), using('bbbbbbbb00000001')]
  a.used.set('shop', startMs + 30_000)
  b.used.set('shop', startMs - 60 * minuteMs).set('tv', startMs)
  const published = [...a.uses.flush({ wallMs: 0 }), ...b.uses.flush({ wallMs: 0 })]
  for (const { key, value } of published) for (const { uses } of [a, b]) uses.take(key, value)
  const nowMs = startMs + minuteMs
  // A node knows its own uses to the millisecond, and those of others to the minute.
  expect([a, b].map(({ uses }) => uses.lastUsedMs('shop', nowMs))).toEqual([startMs + 30_000, startMs])
  expect([a, b].map(({ uses }) => uses.lastUsedMs('tv', nowMs))).toEqual([startMs, startMs])
  expect(a.uses.lastUsedMs('never', nowMs)).toBeUndefined()
})

test('the use of a key is reported every ten minutes', () => {
  const { used, uses } = using('aaaaaaaa00000001')
  let tellings = 0
  for (let second = 0; second < 3_600; second += 5) {
    used.set('shop', startMs + second * 1_000)
    tellings += uses.flush({ wallMs: 0 }).length
  }
  expect(tellings).toBe(6)
})

test('uses in the future and invalid registers are ignored', () => {
  const { uses } = using('aaaaaaaa00000001')
  const take = (text: string) => uses.take('keys|bbbbbbbb00000001|', Buffer.from(text))
  for (const text of ['', 'null', '7', '{"shop":"x"}', '{"shop":null}']) take(text)
  expect(uses.lastUsedMs('shop', startMs)).toBeUndefined()
  take(`{"shop":${startMs / minuteMs + 500_000}}`)
  expect(uses.lastUsedMs('shop', startMs)).toBe(startMs)
})

test('with many keys, only the most recent uses are reported', () => {
  const [a, b] = [using('aaaaaaaa00000001'), using('bbbbbbbb00000001')]
  for (let key = 0; key < 1_500; key++) a.used.set(`key-${key}`, startMs + key * minuteMs)
  const published = a.uses.flush({ wallMs: 0 })
  for (const { key, value } of published) b.uses.take(key, value)
  const nowMs = startMs + 2_000 * minuteMs
  expect(['key-499', 'key-500'].map((key) => b.uses.lastUsedMs(key, nowMs))).toEqual([
    undefined,
    startMs + 500 * minuteMs,
  ])
})
