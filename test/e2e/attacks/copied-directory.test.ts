import { cpSync } from 'node:fs'
import { expect, test } from 'vitest'
import { ask, meshOf } from '../../support/cluster/api.ts'
import {
  makeDirectory,
  type NodeProcess,
  runMain,
  startNode,
  uniqueCluster,
} from '../../support/cluster/node-process.ts'
import { until } from '../../support/cluster/until.ts'

function warning(node: NodeProcess): Record<string, unknown> | undefined {
  return node.log.find(({ msg }) => msg === 'several nodes have the same id')
}

test('two live nodes on copies of one directory are named to both, and to the others', async () => {
  const [cluster, dataDir, copy] = [uniqueCluster(), makeDirectory(), makeDirectory()]
  const first = await startNode({ dataDir, cluster })
  expect((await ask(first, 'POST', '/flags', { key: 'stored' }))?.status).toBe(201)
  expect(await first.end('SIGTERM')).toBe(0)
  cpSync(dataDir, copy, { recursive: true })

  const twins = [await startNode({ dataDir, cluster }), await startNode({ dataDir: copy, cluster })]
  const bystander = await startNode({ dataDir: makeDirectory(), cluster })
  const { self } = await meshOf(twins[0] as NodeProcess)
  for (const node of [...twins, bystander]) {
    const said = await until('it is told', async () => warning(node) ?? null)
    expect(said.node).toBe(self.id)
    for (const { url } of twins) expect(JSON.stringify(said.nodes)).toContain(url)
  }
  // Both nodes keep working.
  for (const [i, node] of twins.entries()) {
    expect((await ask(node, 'POST', '/flags', { key: `by-twin-${i}` }))?.status).toBe(201)
  }

  expect(await meshOf(bystander)).toMatchObject({
    hints: expect.arrayContaining([expect.stringContaining('restart one of them')]),
  })
  await twins[1]?.end('SIGTERM')
  expect((await meshOf(await startNode({ dataDir: copy, cluster }))).self.id).not.toBe(self.id)
})

test('a copy of a running node takes a new ID, and keeps it', async () => {
  const [cluster, dataDir, copy] = [uniqueCluster(), makeDirectory(), makeDirectory()]
  const args = ['--multicast', 'off']
  const original = await startNode({ dataDir, cluster, args })
  await ask(original, 'POST', '/flags', { key: 'stored' })
  cpSync(dataDir, copy, { recursive: true })
  const copied = await startNode({ dataDir: copy, cluster, args })
  const { id } = (await meshOf(copied)).self
  expect(id).not.toBe((await meshOf(original)).self.id)
  expect((await ask(copied, 'PATCH', '/flags/stored', { enabled: true }))?.status).toBe(200)
  await copied.end('SIGKILL')
  expect((await meshOf(await startNode({ dataDir: copy, cluster, args }))).self.id).toBe(id)
})

test('a killed node that restarts on other ports does not count as a copy', async () => {
  const [cluster, dataDir] = [uniqueCluster(), makeDirectory()]
  const peer = await startNode({ dataDir: makeDirectory(), cluster })
  const first = await startNode({ dataDir, cluster })
  const { self } = await meshOf(first)
  expect(await first.end('SIGKILL')).toBeNull()
  const again = await startNode({ dataDir, cluster })
  await until('its earlier life is held dead', async () => {
    const { members } = await meshOf(peer)
    const lives = members.filter(({ id }) => id === self.id)
    return lives.length === 2 && lives.filter(({ state }) => state === 'alive').length === 1 ? true : null
  })
  for (const node of [peer, again]) expect(warning(node)).toBeUndefined()
})

test('the directory of another mesh is rejected with a solution', async () => {
  const dataDir = makeDirectory()
  const node = await startNode({ dataDir, cluster: uniqueCluster() })
  expect(await node.end('SIGTERM')).toBe(0)
  const ended = await runMain(['--port', '0', '--mesh-port', '0', '--data-dir', dataDir, '--cluster', 'another'])
  expect(ended.code).toBe(1)
  expect(ended.err).toMatch(/belongs to the cluster 'e2e-.*', but --cluster is 'another'\. Use --cluster e2e-/)
})
