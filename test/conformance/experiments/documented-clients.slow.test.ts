// @module-tag heavy
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { startRealNode } from '../real-node.ts'
import { freePort, rows } from './clients.ts'

const documentation = readFileSync(new URL('../../../docs/reference/events.md', import.meta.url), 'utf8')

/** Returns what the documentation says about a client: the cells for exposures, events and usage. */
function documented(client: string): string[] {
  const row = documentation.split('\n').find((line) => line.replaceAll('`', '').startsWith(`| ${client} |`))
  return row?.split('|').slice(2, 5) ?? []
}

test.each(Object.entries(rows))('%s reports what the documentation says', async (name, [connect, algorithm]) => {
  const flagdPort = await freePort()
  const node = await startRealNode({ '--flagd-port': String(flagdPort) })
  await expect.poll(async () => (await fetch(`${node.url}/health/ready`)).status).toBe(200)
  const weights = ['on', 'off'].map((variation) => ({ variation, weight: 5_000 }))
  const experiment = { control: 'off', events: [{ name: 'buy', kind: 'conversion', better: 'up' }] }
  const fallthrough = { rollout: { weights, ...(algorithm && { algorithm }) } }
  await node.call('POST', '/flags', { key: 'compared', enabled: true, fallthrough, experiment })
  const client = await connect(node.url, flagdPort)
  const users = Array.from({ length: 20 }, (_, i) => `user-${i}`)
  const served = new Set<unknown>()
  for (const user of users) {
    served.add(await client.evaluate('compared', user))
    await client.track('buy', user)
  }
  await client.flush()
  expect(served).toEqual(new Set([true, false]))

  const [exposures, events, usage] = documented(name).map((cell) => cell.trim() !== 'no')
  expect(events).toBe(true)
  const read = async () => {
    const { subjects, warnings } = (await node.call('GET', '/flags/compared/experiment')) as Record<string, unknown>
    const { evaluations } = (await node.call('GET', '/flags/compared/usage')) as { evaluations: number }
    return { subjects, isUsed: evaluations >= users.length, warnings }
  }
  const cause = name === 'flagd' ? 'do not report their evaluations' : 'cannot report it'
  const warnings = exposures ? [] : [expect.stringContaining(cause)]
  await expect.poll(read).toEqual({ subjects: exposures ? users.length : 0, isUsed: usage, warnings })
})
