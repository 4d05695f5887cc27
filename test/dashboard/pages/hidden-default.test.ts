// @module-tag heavy

import { expect, test } from 'vitest'
import { createTestbed } from '../../http/testbed.ts'
import { openPage } from './open-page.ts'

test('after init, the kill switch of a new tab is that of a declared environment', async () => {
  const node = await createTestbed()
  await node.send('POST', '/flags', { key: 'pay', enabled: true })
  await node.send('POST', '/init', { environments: ['production'] })
  await node.send('PUT', '/environments/pr-1?inherit=true')
  const page = await openPage(node, '/ui/flags/pay')
  await page.click('Kill switch')
  await page.enter('Reason (shown in the history)', 'Errors')
  await page.click(/^Turn off/)
  await expect
    .poll(() => node.catalog.flags.get('default', 'pay'))
    .toMatchObject({ enabled: true, environments: { production: { enabled: false } } })
})
