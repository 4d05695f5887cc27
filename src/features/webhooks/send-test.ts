import { randomBytes } from 'node:crypto'
import { nodeTime } from '../../base/node-time.ts'
import { signMessage } from './message.ts'
import { post, toTestResult } from './post.ts'
import type { StoredWebhook, WebhookTest } from './webhooks.ts'

/** Sends one signed message without changes, and returns the response of the receiver. Never retries. */
export async function sendTest(
  webhook: StoredWebhook,
  { allowPrivate, pageUrl }: { readonly allowPrivate: boolean; readonly pageUrl: string | null },
): Promise<WebhookTest> {
  const wallMs = nodeTime.wallMs()
  const body = JSON.stringify({ type: 'webhook.test', timestamp: new Date(wallMs).toISOString(), data: {} })
  const entryId = randomBytes(16).toString('hex')
  const message = signMessage(webhook, { entryId, body, pageUrl }, wallMs)
  return toTestResult(await post(message, allowPrivate).catch((error: Error) => error))
}
