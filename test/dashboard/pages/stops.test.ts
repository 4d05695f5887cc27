import { expect, test } from 'vitest'
import { createTestbed } from '../../http/testbed.ts'
import { openPage } from './open-page.ts'

const pay = { key: 'pay', enabled: true, rolloutPercentage: 30, environments: { production: { enabled: true } } }

test('the kill switch leaves a held stop', async () => {
  const node = await createTestbed()
  await node.send('POST', '/flags', pay)
  const page = await openPage(node, '/ui/flags/pay')
  await page.click('Kill switch')
  await page.click(/^Turn off in/)
  await page.text(/anonymous turned off pay/)
  expect((await node.send('GET', '/stops')).json).toMatchObject({ stops: [{ key: 'pay', held: true }] })
})

test.each(['/', '/ui/flags/pay', '/ui/rollouts', '/ui/rollouts/pay'])(
  '%s shows a stop with its reason',
  async (path) => {
    const node = await createTestbed()
    await node.send('POST', '/flags', pay)
    await node.send('PATCH', '/flags/pay?hold=true&reason=many+errors', { enabled: false })
    const page = await openPage(node, path)
    await page.text(/anonymous turned off pay, .*: many errors/)
  },
)

test('the history shows an emergency, and a switch-off that found the flag off', async () => {
  const node = await createTestbed()
  await node.send('POST', '/flags', pay)
  for (const query of ['?hold=true', '']) await node.send('PATCH', `/flags/pay${query}`, { enabled: false })
  const page = await openPage(node, '/ui/flags/pay/history')
  await page.text('stopped in default')
  await page.text('turned off again in default')
})
