// @module-tag heavy

import { expect, test } from 'vitest'
import { createTestbed } from '../../http/testbed.ts'
import { openPage } from './open-page.ts'

test('a renamed variation is renamed in the flags that require it', async () => {
  const node = await createTestbed()
  const cart = { key: 'cart', type: 'string', variations: { new: '2', old: '1' }, offVariation: 'old' }
  await node.send('POST', '/flags', { ...cart, enabled: true, fallthrough: { variation: 'new' } })
  const needsNew = { flag: 'cart', variations: ['new'] }
  const rules = [{ if: { not: needsNew }, serve: { variation: 'off' } }]
  const environments = { production: { prerequisites: [needsNew], rules } }
  await node.send('POST', '/flags', { key: 'checkout', enabled: true, environments })
  const page = await openPage(node, '/ui/flags/cart/json?env=default')
  const definition = { ...cart, enabled: true, variations: { v2: '2', old: '1' }, fallthrough: { variation: 'v2' } }
  await page.enter('Flag definition', JSON.stringify(definition))
  await page.click('Review')
  await page.text('Also renames the variation in the conditions of checkout.')
  await page.click(/^Save/)
  await expect.poll(() => page.buttons().includes('Discard')).toBe(false)
  const needsIt = { flag: 'cart', variations: ['v2'] }
  expect((await node.send('GET', '/flags/checkout')).json).toMatchObject({
    environments: { production: { prerequisites: [needsIt], rules: [{ if: { not: needsIt } }] } },
  })
  expect((await node.send('GET', '/flags/checkout/evaluate?environment=production&user_id=a')).json).toMatchObject({
    value: true,
  })
})
