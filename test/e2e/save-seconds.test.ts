import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ask, convergence, meshOf } from '../support/cluster/api.ts'
import { makeDirectory, runMain, startNode, uniqueCluster } from '../support/cluster/node-process.ts'

test('--save-seconds buffers ordinary changes, but not release steps or switch-offs', async () => {
  const [cluster, dataDir] = [uniqueCluster(), makeDirectory()]
  const writer = await startNode({ dataDir: makeDirectory(), cluster, args: ['--multicast', 'off'] })
  const seed = (await meshOf(writer)).members[0]?.address ?? ''
  const args = ['--multicast', 'off', '--seeds', seed, '--save-seconds', '180']
  await convergence([writer, await startNode({ dataDir, cluster, args })])
  const isOnDisk = (text: string) =>
    readdirSync(dataDir)
      .filter((name) => name.startsWith('flags.db'))
      .some((name) => readFileSync(join(dataDir, name)).includes(text))

  await ask(writer, 'POST', '/flags', { key: 'pay' })
  for (const [index, line] of [
    'release pay --steps 5 100 --min-users 10 --yes',
    'release pay --next',
    'off pay',
  ].entries()) {
    // A save includes everything that the node has buffered.
    const owner = `owner-${index}`
    await ask(writer, 'PATCH', '/flags/pay', { owner })
    expect(isOnDisk(owner), line).toBe(false)
    expect(await runMain(line.split(' '), { FLAGS_URL: writer.url })).toMatchObject({ code: 0 })
    await expect.poll(() => isOnDisk(owner), { message: line }).toBe(true)
  }
})
