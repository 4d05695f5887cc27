import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ask, convergence, meshOf } from '../../support/cluster/api.ts'
import { makeDirectory, runMain, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { buildRelease } from './earlier-programs.ts'

test('final results survive a restart and a backup, even if an older node ends the experiment and makes the backup', async () => {
  const [cluster, args] = [uniqueCluster(), ['--multicast', 'off']]
  const old = await startNode({ dataDir: makeDirectory(), cluster, args, program: buildRelease('4fd14aef') })
  const seed = (await meshOf(old)).members[0]?.address ?? ''
  const options = { dataDir: makeDirectory(), cluster, args: [...args, '--seeds', seed] }
  let current = await startNode(options)
  async function restart(): Promise<void> {
    await current.end('SIGTERM')
    current = await startNode(options)
    await convergence([old, current])
  }
  const read = async (node = current) => (await ask(node, 'GET', '/flags/pay/experiment'))?.body
  await convergence([old, current])
  const experiment = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] }
  await ask(old, 'POST', '/flags', { key: 'pay', enabled: true, rolloutPercentage: 50, experiment })
  for (let i = 0; i < 40; i++) await ask(i % 2 ? old : current, 'GET', `/flags/pay/evaluate?user_id=user-${i}`)
  await restart()
  await expect.poll(() => read(), { timeout: 70_000 }).toMatchObject({ subjects: 40 })

  await ask(old, 'PATCH', '/flags/pay', { experiment: null })
  const final = await read()
  expect(final).toMatchObject({ subjects: 40, endedAt: expect.any(String) })
  await convergence([old, current])
  await restart()
  expect(await read()).toEqual(final)

  const file = join(makeDirectory(), 'backup')
  expect(await runMain(['backup', file], { FLAGS_URL: old.url })).toMatchObject({ code: 0 })
  const restored = await startNode({
    dataDir: makeDirectory(),
    cluster: uniqueCluster(),
    args: [...args, '--restore', file],
  })
  expect(await read(restored)).toEqual(final)
  expect((await ask(restored, 'GET', '/audit/verify'))?.body).toMatchObject({ intact: true })
})
