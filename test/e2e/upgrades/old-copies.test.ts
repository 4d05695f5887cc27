import { cpSync } from 'node:fs'
import { expect, test } from 'vitest'
import { ask, convergence, flagKeysOf, metric } from '../../support/cluster/api.ts'
import { MovedTime } from '../../support/cluster/moved-time.ts'
import {
  makeDirectory,
  type NodeProcess,
  runMain,
  startNode,
  uniqueCluster,
} from '../../support/cluster/node-process.ts'
import { buildRelease } from './earlier-programs.ts'

/** The last release that removes tombstones after 30 days. */
const forgetsDeletions = 'a274a80'

const tombstonesOf = (node: NodeProcess) => metric(node, 'flags_ruleset_tombstones')

function createMesh() {
  const [time, cluster, earlier] = [new MovedTime(), uniqueCluster(), buildRelease(forgetsDeletions)]
  const start = (dataDir = makeDirectory(), program?: string) =>
    startNode({ dataDir, cluster, env: time.env, ...(program && { program }) })
  return { time, cluster, start, startEarlier: (dataDir?: string) => start(dataDir, earlier) }
}

test('a copy from before a forgotten deletion does not join its mesh, and fills empty nodes', async () => {
  const { time, cluster, start, startEarlier } = createMesh()
  const [data, copy] = [makeDirectory(), makeDirectory()]
  let node = await startEarlier(data)
  for (const key of ['kept', 'deleted']) await ask(node, 'POST', '/flags', { key })
  await node.end('SIGTERM')
  cpSync(data, copy, { recursive: true })
  node = await startEarlier(data)
  await ask(node, 'DELETE', '/flags/deleted')
  time.passDays(42)
  await expect.poll(() => tombstonesOf(node)).toBe(0)
  await node.end('SIGTERM')

  node = await start(data)
  const ports = ['--host', '127.0.0.1', '--port', '0', '--mesh-port', '0']
  expect(await runMain([...ports, '--data-dir', copy, '--cluster', cluster], time.env)).toMatchObject({
    code: 1,
    err: expect.stringMatching(/too old to merge .* lacks flag default\/deleted\./),
  })
  expect(await flagKeysOf(node)).toEqual(new Set(['kept']))
  await node.end('SIGTERM')

  const nodes = [...(await Promise.all([start(), startEarlier()])), await start(copy)]
  await convergence(nodes)
  for (const one of nodes) expect(await flagKeysOf(one)).toEqual(new Set(['kept', 'deleted']))
})

test('a node removes old tombstones only while its mesh has an earlier release', async () => {
  const { time, start, startEarlier } = createMesh()
  const current = await start()
  for (const key of ['a', 'b']) await ask(current, 'POST', '/flags', { key })
  await ask(current, 'DELETE', '/flags/a')
  time.passDays(29)
  const earlier = await startEarlier()
  await convergence([current, earlier])
  time.passDays(2)
  await expect.poll(() => Promise.all([current, earlier].map(tombstonesOf))).toEqual([0, 0])
  await convergence([current, earlier])

  await earlier.end('SIGTERM')
  await convergence([current])
  await ask(current, 'DELETE', '/flags/b')
  time.passDays(91)
  await expect.poll(async () => (await ask(current, 'GET', '/audit'))?.body.entries).toEqual([])
  expect(await tombstonesOf(current)).toBe(3)
})
