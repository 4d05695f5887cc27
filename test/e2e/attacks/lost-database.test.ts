import { readdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ask } from '../../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { until } from '../../support/cluster/until.ts'

test('a node whose database is removed at run time rejects writes immediately, reports it, and keeps evaluating', async () => {
  const [cluster, dataDir] = [uniqueCluster(), makeDirectory()]
  const node = await startNode({ dataDir, cluster })
  expect((await ask(node, 'POST', '/flags', { key: 'stored', enabled: true }))?.status).toBe(201)
  const names = readdirSync(dataDir).filter((name) => /^flags\.db/.test(name))
  expect(names).toContain('flags.db')
  for (const name of names) rmSync(join(dataDir, name))

  const rejected = await ask(node, 'POST', '/flags', { key: 'lost', enabled: true })
  expect(rejected).toMatchObject({ status: 503, body: { code: 'STORAGE_UNAVAILABLE' } })
  expect(rejected?.body.detail).toMatch(
    /deleted or replaced while the node was running.*check that the peers have all flags/,
  )
  expect(await ask(node, 'GET', '/health')).toMatchObject({ status: 503, body: { code: 'STORAGE_UNAVAILABLE' } })
  expect((await ask(node, 'GET', '/health/ready'))?.status).toBe(200)
  expect((await ask(node, 'POST', '/evaluate', { flagKey: 'stored' }))?.body).toMatchObject({ value: true })
  expect((await ask(node, 'GET', '/flags/lost'))?.status).toBe(404)
  // The error message recommends this export.
  expect((await ask(node, 'GET', '/export'))?.body).toMatchObject({ flags: [{ key: 'stored' }] })
})

test('without a write, the health check reports within seconds that the database is missing, and that it is back', async () => {
  const dataDir = makeDirectory()
  const node = await startNode({ dataDir, cluster: uniqueCluster() })
  expect((await ask(node, 'POST', '/flags', { key: 'stored' }))?.status).toBe(201)
  const health = async () => (await ask(node, 'GET', '/health'))?.status
  expect(await health()).toBe(200)
  const [place, away] = [join(dataDir, 'flags.db'), join(dataDir, 'away')]
  renameSync(place, away)
  await until('health says so', async () => ((await health()) === 503 ? true : null))
  renameSync(away, place)
  await until('health is well again', async () => ((await health()) === 200 ? true : null))
  expect((await ask(node, 'POST', '/flags', { key: 'again' }))?.status).toBe(201)
})
