import { expect, test } from 'vitest'
import { createTestbed } from '../../http/testbed.ts'
import { openPage } from './open-page.ts'

const weights = (on: number) => [
  { variation: 'on', weight: on },
  { variation: 'off', weight: 10_000 - on },
]

test('the dialog to copy several flags counts the changes, and names a rollout that ends', async () => {
  const node = await createTestbed()
  const schedule = [{ at: new Date(Date.now() + 3_600_000).toISOString(), weights: weights(10_000) }]
  const running = { enabled: true, fallthrough: { rollout: { weights: weights(1_000), schedule } } }
  const staging = { enabled: true, fallthrough: { variation: 'on' } }
  await node.send('POST', '/flags', { key: 'a-ready', environments: { staging, production: { enabled: false } } })
  await node.send('POST', '/flags', { key: 'b-running', environments: { staging, production: running } })
  const page = await openPage(node, '/ui/environments')
  await page.click('Select all')
  await page.click('Copy 2 to production…')
  await page.text('1 flag turned on, 1 changed')
  await page.text(/b-running On for 10% → On for everyone Ends a running rollout.*a-ready Off → On for everyone/)
  await page.click('Copy to production')
  await page.text('Copied 2 flags to production')
  expect((await node.send('GET', '/flags/a-ready?environment=production')).json).toMatchObject({ enabled: true })
})
