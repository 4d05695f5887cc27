import fc from 'fast-check'
import { expect, test } from 'vitest'
import { SharedQuota } from '../../../src/http/transport/shared-quota.ts'

test('one who takes all he can leaves half to the next, and the next a quarter', () => {
  const budget = new SharedQuota(100)
  const takeAll = (holder: string) => {
    let taken = 0
    while (budget.take(holder, 1)) taken++
    return taken
  }
  expect([takeAll('a'), takeAll('b'), takeAll('c')]).toEqual([50, 25, 12])
  expect(budget.getShare('a')).toEqual({ held: 50, most: 31 })
  budget.give('a', 50)
  expect(budget.used).toBe(37)
  expect(budget.refused).toBe(3)
  expect(budget.take('d', 32)).toBe(false)
  expect(budget.take('d', 31)).toBe(true)
})

test('whatever is taken and given back, no more than all is taken, each has what he took, and nothing is forgotten', () => {
  const step = fc.record({
    holder: fc.constantFrom('a', 'b', 'c'),
    amount: fc.integer({ min: 1, max: 60 }),
    give: fc.boolean(),
  })
  fc.assert(
    fc.property(fc.array(step, { maxLength: 200 }), (steps) => {
      const budget = new SharedQuota(100)
      const held = new Map<string, number>()
      for (const { holder, amount, give } of steps) {
        const has = held.get(holder) ?? 0
        if (give) budget.give(holder, Math.min(amount, has))
        held.set(holder, give ? has - Math.min(amount, has) : budget.take(holder, amount) ? has + amount : has)
        const used = [...held.values()].reduce((a, b) => a + b, 0)
        expect(budget.used).toBe(used)
        expect(budget.used).toBeLessThanOrEqual(100)
        expect(budget.getShare(holder).held).toBe(held.get(holder))
      }
    }),
  )
})
