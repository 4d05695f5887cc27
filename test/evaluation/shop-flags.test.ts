import { expect, test } from 'vitest'
import flagd from '../support/data/shop.flagd.json' with { type: 'json' }
import shop from '../support/data/shop.flags.json' with { type: 'json' }
import { rulesetOf } from './testbed.ts'

test('the flags of a shop answer what flagd answers by default', () => {
  const ruleset = rulesetOf(shop.flags)
  expect(ruleset.all('default', 'default')).toHaveLength(7)
  expect(ruleset.size()).toEqual({ flags: 7, segments: 0, faults: 0 })
  for (const [key, { variants, defaultVariant }] of Object.entries(flagd.flags)) {
    const evaluation = ruleset.find('default', 'default', key)?.evaluate({ targetingKey: 'user-1' }, 0)
    expect(evaluation).toMatchObject({
      variation: defaultVariant,
      value: (variants as Record<string, unknown>)[defaultVariant],
    })
    expect(['STATIC', 'DEFAULT']).toContain(evaluation?.reason)
  }
})

test('the one flag of the shop with a rule looks at the product', () => {
  const flag = rulesetOf(shop.flags).find('default', 'default', 'preorder')
  expect(flag?.evaluate({ product_id: 'lamp-7' }, 0)).toEqual({
    value: true,
    variation: 'on',
    reason: 'TARGETING_MATCH',
    ruleId: 'one-product',
  })
  expect(flag?.evaluate({ product_id: 'other' }, 0).reason).toBe('DEFAULT')
})
