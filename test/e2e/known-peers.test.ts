// @module-tag heavy
import { cpSync } from 'node:fs'
import { expect, test } from 'vitest'
import { ask, convergence, meshOf, metric } from '../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../support/cluster/node-process.ts'
import { until } from '../support/cluster/until.ts'

test('a restarted node finds its peers without the seed, reports their loss until they are removed, and its copy does not know them', async () => {
  const [cluster, dataDir, copy] = [uniqueCluster(), makeDirectory(), makeDirectory()]
  const first = await startNode({ dataDir: makeDirectory(), cluster, args: ['--multicast', 'off'] })
  const { members } = await meshOf(first)
  const args = ['--multicast', 'off', '--seeds', members[0]!.address]
  const other = await startNode({ dataDir: makeDirectory(), cluster, args })
  let node = await startNode({ dataDir, cluster, args })
  expect((await ask(node, 'POST', '/flags', { key: 'stored' }))?.status).toBe(201)
  await convergence([first, other, node])
  await first.end('SIGTERM')
  await node.end('SIGTERM')
  cpSync(dataDir, copy, { recursive: true })

  // The port is new, so the other node cannot find it either.
  node = await startNode({ dataDir, cluster, args })
  await convergence([other, node])
  expect(await metric(node, 'flags_mesh_seeds_missing')).toBe(0)
  const copied = await startNode({ dataDir: copy, cluster, args })
  expect((await meshOf(copied)).members).toHaveLength(1)
  await copied.end('SIGKILL')

  const { self: lost } = await meshOf(other)
  await other.end('SIGKILL')
  await node.end('SIGKILL')
  node = await startNode({ dataDir, cluster, args })
  expect(await metric(node, 'flags_mesh_isolated')).toBe(1)
  expect((await ask(node, 'DELETE', `/mesh/members/${lost.id}`))?.status).toBe(204)
  await until('it is not isolated', async () => ((await metric(node, 'flags_mesh_isolated')) === 0 ? true : null))
  await node.end('SIGTERM')
  node = await startNode({ dataDir, cluster, args })
  expect(await metric(node, 'flags_mesh_isolated')).toBe(0)
  expect(await metric(node, 'flags_mesh_seeds_missing')).toBe(1)
})
