import { Webhook } from 'standardwebhooks'
import { expect, test } from 'vitest'
import { sendTest } from '../../../src/features/webhooks/send-test.ts'
import type { StoredWebhook } from '../../../src/features/webhooks/webhooks.ts'
import { receive } from './receiver.ts'

const secret = `whsec_${Buffer.alloc(32, 7).toString('base64')}`
const to = (url: string): StoredWebhook => ({
  secret,
  hook: { id: 'a', url, format: 'event', events: ['flag.changed'], createdAt: '', createdBy: '' },
})

test('a test message is signed like all others, and returns the response of the receiver', async () => {
  const { received, url, close } = await receive((count) => [count === 1 ? 204 : 500])
  expect(await sendTest(to(url), { allowPrivate: true, pageUrl: null })).toEqual({ delivered: true, status: 204 })
  const { body = '', headers = {} } = received[0] ?? {}
  const message = new Webhook(secret).verify(body, headers as Record<string, string>)
  expect(message).toMatchObject({ type: 'webhook.test' })
  expect(await sendTest(to(url), { allowPrivate: true, pageUrl: null })).toEqual({ delivered: false, status: 500 })
  await close()
  expect(await sendTest(to(url), { allowPrivate: true, pageUrl: null })).toMatchObject({
    delivered: false,
    reason: expect.any(String),
  })
})

test('a test message does not reach a private network unless the node allows it', async () => {
  const { received, url } = await receive(() => [200])
  expect(await sendTest(to(url), { allowPrivate: false, pageUrl: null })).toMatchObject({
    reason: expect.stringContaining('private network'),
  })
  expect(received).toEqual([])
})
