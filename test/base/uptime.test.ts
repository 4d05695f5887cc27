import fc from 'fast-check'
import { expect, test } from 'vitest'
import { type Period, Uptime } from '../../src/base/uptime.ts'

const minuteMs = 60_000
const period = fc
  .tuple(fc.nat(500), fc.nat(8))
  .map(([from, length]): Period => [from * minuteMs, (from + length) * minuteMs])

test('no outage overlaps a period that any node has served, however many there are', () => {
  fc.assert(
    fc.property(fc.array(period, { maxLength: 80, size: 'max' }), (periods) => {
      const uptime = new Uptime()
      for (const one of periods) uptime.add([one])
      const outages = uptime.outages(600 * minuteMs)
      expect(outages.length).toBeLessThanOrEqual(24)
      expect(outages.filter(([down, up]) => periods.some(([from, until]) => from < up && until > down))).toEqual([])
      expect(outages.at(-1)?.[0] ?? -1).toBe(Math.max(-1, ...periods.flat()))
    }),
  )
})

test("a peer's uptime shortens an outage", () => {
  const uptime = new Uptime()
  uptime.add([[0, 10_000]])
  uptime.startServing(60_000)
  expect(uptime.downtimeSince(0, 90_000)).toBe(50_000)
  uptime.add([[5_000, 40_000]])
  expect([0, 50_000, 70_000].map((sinceMs) => uptime.downtimeSince(sinceMs, 90_000))).toEqual([20_000, 10_000, 0])
})
