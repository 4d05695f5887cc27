// @module-tag heavy

import { expect, test } from 'vitest'
import { createTestbed } from '../../http/testbed.ts'
import { openPage } from './open-page.ts'

const inGermany = { attribute: 'country', op: 'eq', values: ['DE'] }
const offFirst = (on: number) => [
  { variation: 'off', weight: 10_000 - on },
  { variation: 'on', weight: on },
]

async function openRule(condition: object, fallthrough: object) {
  const node = await createTestbed()
  const rules = [{ if: condition, serve: { variation: 'on' } }]
  await node.send('POST', '/flags', { key: 'pay', enabled: true, rules, fallthrough })
  const page = await openPage(node, '/ui/flags/pay')
  await page.click(/If country/)
  return { page, readRule: () => node.catalog.ruleset.flag('default', 'pay')?.rules?.[0] }
}

test("a rule's percentage takes one number, and keeps the users of the default rule", async () => {
  const { page, readRule } = await openRule(inGermany, { rollout: { salt: 'launch', weights: offFirst(1_000) } })
  await page.enter('Serve', '%')
  await page.enter('on (%)', '25')
  await page.click(/^Save/)
  await expect.poll(() => readRule()?.serve).toEqual({ rollout: { salt: 'launch', weights: offFirst(2_500) } })
})

test('the percentage of a strategy from Unleash has a field', async () => {
  const strategy = (below: number) => ({ all: [inGermany, { bucket: { algorithm: 'unleash', salt: 'pay', below } }] })
  const { page, readRule } = await openRule(strategy(2_500), { variation: 'off' })
  await page.enter('Share of these users (%)', '50')
  await page.click(/^Save/)
  await expect.poll(() => readRule()?.if).toEqual(strategy(5_000))
})
