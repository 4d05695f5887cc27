import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { seededRandom } from '../../../src/base/random.ts'
import { ask, convergence } from '../../support/cluster/api.ts'
import { makeDirectory, type NodeProcess, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { until } from '../../support/cluster/until.ts'
import { testWith } from '../../support/test-with.ts'

/** Changes the system clock of a process. Debian: `apt-get install libfaketime`. */
const library = ['x86_64', 'aarch64']
  .map((processor) => `/usr/lib/${processor}-linux-gnu/faketime/libfaketimeMT.so.1`)
  .find((path) => existsSync(path))
const adminKey = 'admin-key-for-power-cuts'
const random = seededRandom(31)

/** Returns a clock between one minute and one day behind, in seconds. */
function behind(): number {
  return -(60 + (random.uint32() % (86_400 - 60)))
}

/** Starts a node as in docs/guides/raspberry-pi.md. Its system clock differs by `offset` seconds. */
function startBehind(folder: string, offset: number, cluster: string): Promise<NodeProcess> {
  writeFileSync(join(folder, 'offset'), `${offset < 0 ? '' : '+'}${offset}`)
  const env = {
    LD_PRELOAD: library,
    FAKETIME_TIMESTAMP_FILE: join(folder, 'offset'),
    FAKETIME_CACHE_DURATION: '1',
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
    FAKETIME_DONT_RESET: '1',
  }
  return startNode({
    dataDir: join(folder, 'data'),
    cluster,
    args: ['--admin-key', adminKey, '--save-seconds', '180'],
    env,
  })
}

testWith('libfaketime', library)(
  'the audit log is in the order of the writes after a restart two hours behind',
  async () => {
    const [folder, cluster] = [makeDirectory(), uniqueCluster()]
    const before = await startBehind(folder, 0, cluster)
    expect((await ask(before, 'POST', '/flags', { key: 'a' }, adminKey))?.status).toBe(201)
    await before.end('SIGKILL')
    const after = await startBehind(folder, -7_200, cluster)
    const changed = await ask(after, 'PATCH', '/flags/a', { enabled: true }, adminKey)
    expect(changed?.status).toBe(200)
    const log = await ask(after, 'GET', '/audit', undefined, adminKey)
    const { entries = [] } = (log?.body ?? {}) as { entries?: { change: string; at: string }[] }
    expect(entries.map(({ change }) => change)).toEqual(['updated', 'created'])
    const [updatedMs = 0, createdMs = 0] = entries.map(({ at }) => Date.parse(at))
    expect(updatedMs).toBeGreaterThanOrEqual(createdMs)
    expect(Math.abs(updatedMs - Date.parse(String(changed?.body.updatedAt)))).toBeLessThan(1_000)
  },
)

testWith('libfaketime', library)(
  'a key that expired before the last write of a peer stays expired at a node that restarts alone',
  async () => {
    const [own, other, cluster] = [makeDirectory(), makeDirectory(), uniqueCluster()]
    const nodes = await Promise.all([own, other].map((folder) => startBehind(folder, 0, cluster)))
    const peer = nodes[1] as NodeProcess
    await convergence(nodes, adminKey)
    const key = { name: 'k', role: 'write', expiresAt: new Date(Date.now() + 2_000).toISOString() }
    const created = await ask(peer, 'POST', '/keys', key, adminKey)
    const expired = String(created?.body.secret)
    await until('the key has expired', async () => (Date.now() > Date.parse(key.expiresAt) ? true : null))
    expect((await ask(peer, 'POST', '/flags?ack=all', { key: 'a' }, adminKey))?.status).toBe(201)
    await Promise.all(nodes.map((one) => one.end('SIGKILL')))
    const after = await startBehind(own, -7_200, cluster)
    expect((await ask(after, 'POST', '/flags', { key: 'x' }, expired))?.status).toBe(401)
    // A node without any write continues from its last stop.
    await after.end('SIGTERM')
    const again = await startBehind(own, -14_400, cluster)
    expect((await ask(again, 'POST', '/flags', { key: 'x' }, expired))?.status).toBe(401)
  },
)

testWith('libfaketime', library)(
  'a site whose clocks are behind after each of ten power cuts loses no write and no expiry',
  async () => {
    const cluster = uniqueCluster()
    const machines = [1, 2, 3].map(() => makeDirectory())
    const start = (folder: string, offset: number) => startBehind(folder, offset, cluster)
    const startAll = (offsets: () => number) => Promise.all(machines.map((folder) => start(folder, offsets())))

    let nodes = await startAll(() => 0)
    await convergence(nodes, adminKey)
    const expiresAt = new Date(Date.now() + 2_000).toISOString()
    const created = await ask(
      nodes[0] as NodeProcess,
      'POST',
      '/keys',
      { name: 'k', role: 'write', expiresAt },
      adminKey,
    )
    const expired = String(created?.body.secret)
    await until('the key has expired', async () => (Date.now() > Date.parse(expiresAt) ? true : null))
    const written: string[] = []
    const write = async (node: NodeProcess, key: string) => {
      const response = await ask(node, 'POST', '/flags', { key }, adminKey)
      if (response?.status === 201) written.push(key)
      return response?.status === 201 ? true : null
    }
    for (const [i, node] of nodes.entries()) expect(await write(node, `first-${i}`)).toBe(true)
    await convergence(nodes, adminKey)

    for (let cut = 0; cut < 10; cut++) {
      await Promise.all(nodes.map((node) => node.end('SIGKILL')))
      nodes = await startAll(behind)
      const statuses = nodes.map(async (node) => (await ask(node, 'POST', '/flags', { key: 'x' }, expired))?.status)
      expect(await Promise.all(statuses)).toEqual([401, 401, 401])
      const writes = nodes.map((node, i) => until('a write is accepted', () => write(node, `cut-${cut}-${i}`), 10_000))
      await Promise.all(writes)
    }
    await convergence(nodes, adminKey)
    expect(written).toHaveLength(33)
    const response = await ask(nodes[2] as NodeProcess, 'GET', '/export', undefined, adminKey)
    const { flags = [] } = (response?.body ?? {}) as { flags?: { key: string }[] }
    const held = new Set(flags.map(({ key }) => key))
    expect(written.filter((key) => !held.has(key))).toEqual([])
  },
)
