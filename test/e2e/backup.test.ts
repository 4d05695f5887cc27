import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ask, convergence, flagKeysOf, meshOf, startWriters } from '../support/cluster/api.ts'
import { makeDirectory, runMain, startNode, uniqueCluster } from '../support/cluster/node-process.ts'

const alone = ['--multicast', 'off']
const start = (args: readonly string[] = [], cluster = uniqueCluster()) =>
  startNode({ dataDir: makeDirectory(), cluster, args: [...alone, ...args] })

test('backups during writes have every earlier write, also those that the node has not saved yet', async () => {
  const cluster = uniqueCluster()
  const first = await start([], cluster)
  const second = await start(
    ['--seeds', (await meshOf(first)).members[0]?.address ?? '', '--save-seconds', '60'],
    cluster,
  )
  await convergence([first, second])
  await ask(first, 'POST', '/import', { flags: Array.from({ length: 2_000 }, (_, i) => ({ key: `f${i}` })) })
  const writers = startWriters([first, second], 'w')
  await expect.poll(() => writers.acknowledged.length).toBeGreaterThan(20)
  const earlier = ['f1999', ...writers.acknowledged]
  const files = ['new', 'existing'].map((name) => join(makeDirectory(), name))
  writeFileSync(files[1] as string, 'of yesterday', { mode: 0o644 })
  const results = await Promise.all(files.map((file) => runMain(['backup', file], { FLAGS_URL: second.url })))
  await writers.stop()
  expect(results).toMatchObject([{ code: 0 }, { code: 0 }])

  for (const file of files) {
    expect(statSync(file).mode & 0o777).toBe(0o600)
    const restored = await start(['--restore', file])
    expect([...(await flagKeysOf(restored))]).toEqual(expect.arrayContaining(earlier))
    expect((await ask(restored, 'GET', '/audit/verify'))?.body).toMatchObject({ intact: true, broken: [] })
    expect((await ask(restored, 'GET', '/health'))?.body.notice).toBeUndefined()
    expect((await meshOf(restored)).self.id).not.toBe((await meshOf(second)).self.id)
  }
})

test('a damaged file and a directory with data end the start with the cause, and change nothing', async () => {
  const dataDir = makeDirectory()
  const node = await startNode({ dataDir, cluster: 'flags', args: alone })
  await ask(node, 'POST', '/flags', { key: 'pay', description: 'to be damaged' })
  const folder = makeDirectory()
  const file = join(folder, 'backup')
  await runMain(['backup', file], { FLAGS_URL: node.url })
  await node.end('SIGTERM')
  const restoreTo = (directory: string) =>
    runMain(['serve', '--port', '0', ...alone, '--data-dir', directory, '--restore', file])
  const failure = (cause: string) => ({ code: 1, err: expect.stringContaining(cause) })

  const database = readFileSync(join(dataDir, 'flags.db'))
  expect(await restoreTo(dataDir)).toMatchObject(failure('already has a database'))
  expect(readFileSync(join(dataDir, 'flags.db')).equals(database)).toBe(true)
  expect(readdirSync(dataDir).join()).not.toMatch(/flags\.(backup|tmp)/)
  expect(await restoreTo(':memory:')).toMatchObject({ code: 2, err: expect.stringContaining('--restore') })

  const whole = readFileSync(file, 'latin1')
  const damages = [
    ['', 'is not a Flags backup'],
    ['{"flags": []}'.padEnd(200), 'flags-mesh import'],
    [whole.slice(0, -4_096), 'is damaged'],
    [whole.slice(0, -1), 'is damaged'],
    [whole.replace('to be damaged', 'to be Damaged'), 'is damaged'],
  ] as const
  for (const [content, cause] of damages) {
    writeFileSync(file, content, 'latin1')
    expect(await restoreTo(join(folder, 'data'))).toMatchObject(failure(cause))
    expect(readdirSync(folder)).toEqual(['backup'])
  }
})
