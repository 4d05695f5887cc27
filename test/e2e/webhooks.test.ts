import { Webhook } from 'standardwebhooks'
import { expect, test } from 'vitest'
import { receive } from '../features/webhooks/receiver.ts'
import { ask, convergence } from '../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../support/cluster/node-process.ts'

test('a webhook receives changes by writes and by schedules at any node', async () => {
  const { received, url } = await receive(() => [204])
  const cluster = uniqueCluster()
  const start = () => startNode({ dataDir: makeDirectory(), cluster, args: ['--hooks-private'] })
  const [first, second] = [await start(), await start()]
  await convergence([first, second])
  const made = await ask(first, 'POST', '/hooks', { url, events: ['flag.changed'] })
  expect(made?.status).toBe(201)
  await convergence([first, second])
  expect((await ask(first, 'POST', '/flags', { key: 'made-at-the-first' }))?.status).toBe(201)
  expect((await ask(second, 'POST', '/flags', { key: 'made-at-the-second' }))?.status).toBe(201)
  const written = ['made-at-the-first by anonymous', 'made-at-the-second by anonymous']
  // On a busy machine, the time of a schedule can pass before the write begins. Such a flag changes only once.
  for (let soonMs = 20, isAhead = false; !isAhead; soonMs *= 2) {
    const at = new Date(Date.now() + soonMs).toISOString()
    const key = `scheduled-in-${soonMs}`
    const scheduled = await ask(second, 'POST', '/flags', { key, switchSchedule: [{ at, enabled: true }] })
    isAhead = String(scheduled?.body.updatedAt) < at
    written.push(`${key} by anonymous`, ...(isAhead ? [`${key} by schedule`] : []))
  }
  const { secret } = made!.body as { secret: string }
  const changes = () =>
    received.map(({ body, headers }) => {
      const { data } = new Webhook(secret).verify(body, headers as Record<string, string>) as {
        data: { key: string; actor: string }
      }
      return `${data.key} by ${data.actor}`
    })
  await expect.poll(() => changes().sort()).toEqual(written.sort())
})
