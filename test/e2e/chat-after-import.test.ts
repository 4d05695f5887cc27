// @module-tag heavy
import { expect, test } from 'vitest'
import { receive } from '../features/webhooks/receiver.ts'
import { ask } from '../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../support/cluster/node-process.ts'

test('a chat that accepts one message a second shows a switch-off within a few messages after a large import', async () => {
  const accepted: string[] = []
  let acceptedMs = 0
  const slack = await receive(() => {
    if (Date.now() - acceptedMs < 1_000) return [429, { 'retry-after': '1' }]
    acceptedMs = Date.now()
    accepted.push(JSON.parse(slack.received.at(-1)?.body ?? '').blocks[0].text.text)
    return [200]
  })
  const args = ['--multicast', 'off', '--hooks-private']
  const node = await startNode({ dataDir: makeDirectory(), cluster: uniqueCluster(), args })
  await ask(node, 'POST', '/flags', { key: 'pay', enabled: true })
  const webhook = { url: slack.url, events: ['flag.changed'], format: 'slack' }
  expect((await ask(node, 'POST', '/hooks', webhook))?.status).toBe(201)
  const flags = Array.from({ length: 3_000 }, (_, index) => ({ key: `f${index}` }))
  expect((await ask(node, 'POST', '/import', { flags }))?.status).toBe(200)
  await ask(node, 'PATCH', '/flags/pay', { enabled: false })
  const [before, startedMs] = [accepted.length, Date.now()]
  const placeOfSwitchOff = () => accepted.findIndex((text) => text.startsWith('anonymous changed the flag pay'))
  await expect.poll(placeOfSwitchOff).toBeGreaterThanOrEqual(0)
  console.info(`the chat showed the switch-off after ${Date.now() - startedMs} ms`)
  // One message can be on its way.
  expect(placeOfSwitchOff()).toBeLessThanOrEqual(before + 1)
  const countOf = (text: string) => Number(/^(\d+) events/.exec(text)?.[1] ?? 1)
  await expect.poll(() => accepted.reduce((sum, text) => sum + countOf(text), 0)).toBe(3_001)
})
