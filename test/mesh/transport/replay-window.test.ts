import fc from 'fast-check'
import { expect, test } from 'vitest'
import { ReplayWindow } from '../../../src/mesh/transport/replay-window.ts'

test('each counter is accepted once, in any order within the window', () => {
  const counters = fc.array(fc.nat(2_047), { maxLength: 300 })
  fc.assert(
    fc.property(counters, fc.nat(2 ** 40), (offsets, base) => {
      const window = new ReplayWindow(10)
      const seen = new Set<number>()
      for (const offset of offsets) {
        expect(window.see('a', base + offset)).toBe(seen.has(offset) ? 'repeated' : 'new')
        seen.add(offset)
      }
    }),
  )
})

test('nothing is ever new twice, however far the counters jump', () => {
  fc.assert(
    fc.property(fc.array(fc.nat(10_000), { maxLength: 300 }), (counters) => {
      const window = new ReplayWindow(10)
      const accepted = counters.filter((counter) => window.see('a', counter) === 'new')
      expect(new Set(accepted).size).toBe(accepted.length)
    }),
  )
})

test('counters before the window are rejected as old', () => {
  const window = new ReplayWindow(10)
  window.see('a', 5_000)
  expect(window.see('a', 5_000 - 2_048)).toBe('old')
  expect(window.see('a', 5_000 - 2_047)).toBe('new')
})

test('senders do not share a window, and the least recently heard is forgotten first', () => {
  const window = new ReplayWindow(2)
  for (const sender of ['a', 'b', 'a']) window.see(sender, sender === 'a' ? 1 : 2)
  window.see('c', 1)
  expect(window.see('a', 1)).toBe('repeated')
  expect(window.see('b', 2)).toBe('new')
})

test('a window remembers at least half of its senders, and at most all', () => {
  const afterOthers = (count: number) => {
    const window = new ReplayWindow(10)
    for (let sender = 0; sender <= count; sender++) window.see(String(sender), 1)
    return window.see('0', 1)
  }
  expect([afterOthers(5), afterOthers(10)]).toEqual(['repeated', 'new'])
})

test('a jump of less than the window forgets the counters one window ago, and no others', () => {
  const window = new ReplayWindow(10)
  for (let counter = 0; counter < 2_048; counter++) window.see('a', counter)
  expect(window.see('a', 2_048 + 100)).toBe('new')
  // The slots of 0 to 100 now stand for 2,048 to 2,148. Later slots still contain the earlier counters.
  for (let counter = 101; counter < 2_048; counter++) expect(window.see('a', counter)).toBe('repeated')
  for (let counter = 2_048; counter < 2_148; counter++) expect(window.see('a', counter)).toBe('new')
  expect(window.see('a', 2_148)).toBe('repeated')
})

test.each([2_047, 2_048, 2_049, 100_000])('a jump of %i forgets what it has to, and the first counter is 0', (jump) => {
  const window = new ReplayWindow(10)
  expect(window.see('a', 0)).toBe('new')
  expect(window.see('a', 0)).toBe('repeated')
  expect(window.see('a', jump)).toBe('new')
  expect(window.see('a', 0)).toBe(jump < 2_048 ? 'repeated' : 'old')
  expect(window.see('a', jump - 1)).toBe('new')
  expect(window.see('a', jump)).toBe('repeated')
})
