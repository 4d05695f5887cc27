import { expect, test } from 'vitest'
import { withSender } from '../../features/webhooks/memory-webhooks.ts'
import { adminKey, createGuardedTestbed } from '../../http/access-keys.ts'
import { openPage } from './open-page.ts'

test('a click lists the last messages of a webhook with their responses, and sends one again', async () => {
  const sent: string[] = []
  const delivery = { id: 'm1', type: 'flag.changed', key: 'checkout', at: '2026-01-01T00:00:00Z' }
  const node = await createGuardedTestbed(
    {},
    withSender({
      listDeliveries: () => [{ ...delivery, delivered: sent.length > 0, answer: sent.length > 0 ? '204' : '500' }],
      async sendAgain(_, id) {
        sent.push(id)
        return { delivered: true, status: 204 }
      },
    }),
  )
  await node.as(adminKey, 'POST', '/hooks', { url: 'https://ci.example/flags', events: ['flag.changed'] })
  const page = await openPage(node, '/ui/webhooks', adminKey)
  await page.click('Recent messages to https://ci.example/flags')
  await page.text(/flag\.changed checkout.*500/)
  await page.click('Send again')
  await page.text('The receiver responded with 204')
  await page.text(/flag\.changed checkout.*204/)
  expect(sent).toEqual(['m1'])
})
