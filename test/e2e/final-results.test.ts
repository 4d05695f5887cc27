import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { expect, test } from 'vitest'
import { ask } from '../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../support/cluster/node-process.ts'

test('a lone node saves the final results that a crash kept it from writing', async () => {
  const options = { dataDir: makeDirectory(), cluster: uniqueCluster(), args: ['--multicast', 'off'] }
  let node = await startNode(options)
  const read = async () => (await ask(node, 'GET', '/flags/pay/experiment'))?.body
  const experiment = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] }
  await ask(node, 'POST', '/flags', { key: 'pay', enabled: true, rolloutPercentage: 50, experiment })
  for (let i = 0; i < 20; i++) await ask(node, 'GET', `/flags/pay/evaluate?user_id=user-${i}`)
  await ask(node, 'PATCH', '/flags/pay', { experiment: null })
  await node.end('SIGTERM')
  // A signal cannot reliably hit the moment between the two writes.
  const database = new DatabaseSync(join(options.dataDir, 'flags.db'))
  expect(database.prepare("DELETE FROM register WHERE key LIKE 'results|%'").run().changes).toBe(1)
  database.close()

  node = await startNode(options)
  await expect.poll(read, { timeout: 10_000 }).toMatchObject({ subjects: 20, endedAt: expect.any(String) })
})
