import fc from 'fast-check'
import { expect, test } from 'vitest'
import { includesTime, type Period, Uptime } from '../../src/base/uptime.ts'

const minuteMs = 60_000
const period = fc
  .tuple(fc.nat(500), fc.nat(8))
  .map(([from, length]): Period => [from * minuteMs, (from + length) * minuteMs])

test('every period that a node has served is kept, however many there are', () => {
  fc.assert(
    fc.property(fc.array(period, { maxLength: 80, size: 'max' }), (periods) => {
      const uptime = new Uptime()
      for (const one of periods) uptime.add([one])
      const kept = uptime.list(600 * minuteMs)
      expect(kept.length).toBeLessThanOrEqual(24)
      expect(periods.flat().filter((atMs) => !includesTime(kept, atMs))).toEqual([])
      expect(kept.at(-1)?.[1] ?? -1).toBe(Math.max(-1, ...periods.flat()))
    }),
  )
})

test("a peer's uptime shortens an outage", () => {
  const uptime = new Uptime()
  uptime.add([[0, 10_000]])
  uptime.startServing(60_000)
  uptime.add([[5_000, 40_000]])
  expect(uptime.list(90_000)).toEqual([
    [0, 40_000],
    [60_000, 90_000],
  ])
})
