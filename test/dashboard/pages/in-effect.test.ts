// @module-tag heavy

import { expect, test } from 'vitest'
import { startTestbed } from '../../sdk/testbed.ts'
import { failOnce, openPage } from './open-page.ts'

test('after a change, the page shows where it is in effect and which clients are missing', async () => {
  const node = await startTestbed()
  await node.send('POST', '/flags', { key: 'checkout', enabled: true })
  const paused = new AbortController()
  const headers = { accept: 'text/event-stream', 'flags-instance': 'shop-7' }
  const response = await fetch(`${node.url}/stream`, { headers, signal: paused.signal })
  const page = await openPage(node, '/ui/flags/checkout')
  await page.click('checkout in default')
  await page.text('In effect on 1 of 1 node, in 0 of 1 connected client')
  await page.text(/shop-7 at 127\.0\.0\.1 \(FlagsClient\), last seen/)
  paused.abort()
  await expect(response.text()).rejects.toThrow()
  await page.text(/No client is connected\. Lost contact with 1 client, which may/)
  await page.text(/shop-7 .* lost contact/)
})

test('the page continues to ask where a change is in effect after a failed request', async () => {
  const node = await startTestbed()
  await node.send('POST', '/flags', { key: 'checkout', enabled: true })
  const page = await openPage(node, '/ui/flags/checkout')
  const failed = failOnce('reach')
  await page.click('checkout in default')
  await page.text('In effect on 1 of 1 node. No client is connected')
  expect(failed()).toBe(true)
})

test('the page says who has turned a flag on again before all clients had the switch-off', async () => {
  const node = await startTestbed({}, {})
  await node.send('POST', '/flags', { key: 'checkout', enabled: true })
  const paused = await fetch(`${node.url}/stream`, { headers: { accept: 'text/event-stream' } })
  const page = await openPage(node, '/ui/flags/checkout')
  await page.click('checkout in default')
  await page.text('In effect on 1 of 1 node, in 0 of 1 connected client')
  await node.send('PATCH', '/flags/checkout', { enabled: true })
  await page.text(/Not in effect: .*anonymous.* turned the flag on again in default/)
  await paused.body?.cancel()
})
