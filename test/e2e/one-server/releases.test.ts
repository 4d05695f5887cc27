// @module-tag heavy
import { expect, test } from 'vitest'
import { receive } from '../../features/webhooks/receiver.ts'
import { connect } from '../../sdk/testbed.ts'
import { adminKey, call, startService } from './testbed.ts'

test('three nodes take each step once for the users of a client, and tell a chat once of a release without users', async () => {
  const { balancer } = await startService({ args: ['--hooks-private'] })
  const chat = await receive(() => [200])
  await call(balancer, 'POST', '/hooks', { url: chat.url, format: 'slack', events: ['guard.fired'] })
  const weights = [
    { variation: 'on', weight: 8_000 },
    { variation: 'off', weight: 2_000 },
  ]
  // The second step has too few new users, so those of the first one must count again.
  const waitingSteps = { variation: 'on', percentages: [90, 100], everyMs: 1_000, minUsers: 25 }
  for (const key of ['used', 'unused'])
    await call(balancer, 'POST', '/flags', { key, enabled: true, fallthrough: { rollout: { weights, waitingSteps } } })
  const client = await connect({ urls: [balancer.url], apiKey: adminKey })
  async function authors(): Promise<readonly string[]> {
    for (let i = 0; i < 50; i++) client.isEnabled('used', { targetingKey: `user-${i}` })
    await client.flush()
    const { entries } = (await call(balancer, 'GET', '/audit?key=used')).body
    return entries.map(({ actor }: { actor: { name: string } }) => actor.name)
  }
  const patiently = { interval: 1_000, timeout: 90_000 }
  await expect.poll(authors, patiently).toEqual(['release', 'release', 'admin'])
  const messages = () => chat.received.map(({ body }) => body).filter((body) => body.includes('of unused'))
  await expect.poll(messages, patiently).toEqual([expect.stringContaining('users (0 of 25)')])
})
