// @module-tag heavy
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Readable } from 'node:stream'
import { expect, onTestFinished, test } from 'vitest'
import { ask, convergence, flagKeysOf, meshOf } from '../support/cluster/api.ts'
import { startEvaluations } from '../support/cluster/evaluation-load.ts'
import {
  makeDirectory,
  type NodeProcess,
  spawnForTest,
  startNode,
  uniqueCluster,
} from '../support/cluster/node-process.ts'
import { until } from '../support/cluster/until.ts'
import { testWith } from '../support/test-with.ts'

/** About a kilobyte per flag, so that the database has many pages. */
const description = 'Some words that tell one page of the database from another. '.repeat(15)

/** Starts a node with this directory, and a peer. */
function startTwo(cluster: string, dataDir: string): Promise<[NodeProcess, NodeProcess]> {
  return Promise.all([startNode({ dataDir, cluster }), startNode({ dataDir: makeDirectory(), cluster })])
}

async function create(node: NodeProcess, keys: readonly string[]): Promise<void> {
  const response = await ask(node, 'POST', '/import', {
    flags: keys.map((key) => ({ key, description })),
    segments: [],
  })
  expect(response?.status).toBe(200)
}

function keys(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, i) => `${prefix}-${i}`)
}

/** Overwrites the middle of a file. */
function damage(path: string): void {
  const bytes = readFileSync(path)
  bytes.fill(0xa5, bytes.length >> 2, bytes.length - (bytes.length >> 2))
  writeFileSync(path, bytes)
}

test('a node reports a damaged database, moves it aside, and fetches the unreadable entries from its peers', async () => {
  const cluster = uniqueCluster()
  const dataDir = makeDirectory()
  const [victim, peer] = await startTwo(cluster, dataDir)
  await create(victim, keys('flag', 300))
  await convergence([peer, victim])
  const { self } = await meshOf(victim)
  // A graceful stop moves everything from the write-ahead log into the database file.
  expect(await victim.end('SIGTERM')).toBe(0)
  damage(join(dataDir, 'flags.db'))

  const returned = await startNode({ dataDir, cluster })
  const said = returned.log.find(({ msg }) => msg === 'recovered a damaged database')
  expect(existsSync(String(said?.moved))).toBe(true)
  await convergence([peer, returned])
  expect((await meshOf(returned)).self.id).toBe(self.id)
  expect(await flagKeysOf(returned)).toEqual(new Set(keys('flag', 300)))
  expect((await ask(returned, 'POST', '/flags', { key: 'and-writes' }))?.status).toBe(201)
  await convergence([peer, returned])
  expect(await flagKeysOf(peer)).toContain('and-writes')
})

test('a damaged database without peers leaves a node that has what can be read and works, and the file for people', async () => {
  const cluster = uniqueCluster()
  const dataDir = makeDirectory()
  const node = await startNode({ dataDir, cluster })
  await create(node, keys('flag', 300))
  expect(await node.end('SIGTERM')).toBe(0)
  const { size } = statSync(join(dataDir, 'flags.db'))
  damage(join(dataDir, 'flags.db'))
  const returned = await startNode({ dataDir, cluster })
  const kept = await flagKeysOf(returned)
  expect(kept.size).toBeGreaterThan(0)
  expect(kept.size).toBeLessThan(300)
  expect((await ask(returned, 'GET', '/health'))?.body.notice).toMatch(
    /the database was damaged: recovered \d+ entries/,
  )
  expect((await ask(returned, 'POST', '/flags', { key: 'new' }))?.status).toBe(201)
  const aside = readdirSync(dataDir).find((name) => /^flags\.db\.corrupt-[^.]*$/.test(name)) ?? ''
  expect(statSync(join(dataDir, aside)).size).toBe(size)
})

/** Starts a node whose disk does not respond while the returned file exists. */
async function startStalling(cluster: string): Promise<{ readonly node: NodeProcess; readonly stallFile: string }> {
  const stallFile = join(makeDirectory(), 'stall')
  const module = join(import.meta.dirname, '../support/cluster/stalling-disk.mjs')
  const runtime = [process.execPath, '--import', module]
  const node = await startNode({ dataDir: makeDirectory(), cluster, runtime, env: { STALL_FILE: stallFile } })
  return { node, stallFile }
}

test('writes to a disk that does not respond return 503, and say truthfully whether they can still take effect', async () => {
  const cluster = uniqueCluster()
  const [{ node, stallFile }, peer] = await Promise.all([
    startStalling(cluster),
    startNode({ dataDir: makeDirectory(), cluster }),
  ])
  await ask(node, 'POST', '/flags', { key: 'held', enabled: true })
  const created = await ask(node, 'POST', '/flags', { key: 'stopped', enabled: true })
  await convergence([node, peer])
  const load = startEvaluations([node, peer], 'held')
  writeFileSync(stallFile, '')
  // The node has not detected the fault yet.
  const [switchOff, ...queued] = await Promise.all([
    ask(node, 'PATCH', '/flags/stopped', { enabled: false }),
    ask(node, 'POST', '/flags', { key: 'late-0' }),
    ask(node, 'POST', '/flags?ack=all', { key: 'late-1' }),
    ask(node, 'POST', '/import', { flags: [{ key: 'late-2' }], segments: [] }),
  ])
  const unconfirmed = { status: 503, body: { code: 'WRITE_UNCONFIRMED' } }
  const rejected = { status: 503, body: { code: 'STORAGE_UNAVAILABLE' } }
  // Only the switch-off and the first write in the queue reach the disk.
  const first = queued.findIndex((response) => response?.body.code === 'WRITE_UNCONFIRMED')
  expect([switchOff, queued[first]]).toMatchObject([unconfirmed, unconfirmed])
  expect(queued.toSpliced(first, 1)).toMatchObject([rejected, rejected])
  const late = `late-${first}`
  await until('the log has both', async () =>
    node.log.filter(({ msg }) => msg === 'write unconfirmed').length === 2 ? true : null,
  )
  expect(await ask(node, 'POST', '/flags', { key: late })).toMatchObject(rejected)
  // Would change nothing yet, but the pending write could still take effect afterwards.
  expect(await ask(node, 'PATCH', '/flags/held', { enabled: true })).toMatchObject(rejected)
  expect((await ask(node, 'GET', '/health/ready'))?.status).toBe(200)

  rmSync(stallFile)
  await until('the disk responds', async () => ((await ask(node, 'GET', '/health'))?.status === 200 ? true : null))
  await until('the write is visible', async () => ((await flagKeysOf(node)).has(late) ? true : null))
  expect(await ask(node, 'POST', '/flags', { key: late })).toMatchObject({ status: 409 })
  await expect.poll(() => flagKeysOf(peer)).toEqual(new Set(['held', 'stopped', late]))
  await expect.poll(async () => (await ask(peer, 'GET', '/flags/stopped'))?.body.enabled).toBe(false)
  await convergence([node, peer])
  for (const one of [node, peer]) {
    const history = await ask(one, 'GET', '/flags/stopped/history')
    expect(history?.body.versions).toMatchObject([{ change: 'updated' }, { version: created?.body.version }])
  }
  expect((await load.stop()).failures).toEqual([])
})

test('a node whose disk does not respond at the start logs it, and ends on a second signal', async () => {
  const dataDir = makeDirectory()
  // Opening a named pipe waits for a writer.
  execFileSync('mkfifo', [join(dataDir, 'flags.mesh')])
  const child = spawnForTest(['--port', '0', '--mesh-port', '0', '--multicast', 'off', '--data-dir', dataDir])
  const exited = once(child, 'exit')
  const [line] = await once(child.stdout as Readable, 'data')
  expect(JSON.parse(line)).toMatchObject({ level: 'warn', msg: 'still reading the data directory' })
  child.kill('SIGTERM')
  child.kill('SIGINT')
  expect(await exited).toEqual([null, 'SIGKILL'])
})

const isRoot = process.getuid?.() === 0 && process.platform === 'linux'

testWith('root on Linux', isRoot)(
  'a full disk refuses writes with 503 while evaluation and gossip go on; with room again it writes, and nothing acknowledged is lost',
  async () => {
    const cluster = uniqueCluster()
    const dataDir = makeDirectory()
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=3m', 'flags-test', dataDir])
    onTestFinished(() => void execFileSync('umount', ['--lazy', dataDir]))
    const [full, peer] = await startTwo(cluster, dataDir)
    await convergence([full, peer])
    const load = startEvaluations([full, peer], 'first')
    const acknowledged: string[] = []
    const rejected = await until(
      'a write is refused',
      async () => {
        const key = acknowledged.length === 0 ? 'first' : `flag-${acknowledged.length}`
        const response = await ask(full, 'POST', '/flags', { key, description: description.repeat(4) })
        if (response?.status === 201) acknowledged.push(key)
        return response?.status === 201 ? null : response
      },
      60_000,
    )
    expect(rejected).toMatchObject({ status: 503, body: { code: 'STORAGE_UNAVAILABLE' } })
    expect(acknowledged.length).toBeGreaterThan(20)
    expect((await ask(full, 'GET', '/health'))?.status).toBe(503)
    expect((await ask(full, 'GET', '/health/ready'))?.status).toBe(200)
    // The node receives the writes of others and serves them to its clients.
    expect((await ask(peer, 'POST', '/flags', { key: 'by-the-peer', enabled: true }))?.status).toBe(201)
    await until('the full node knows it', async () =>
      (await ask(full, 'POST', '/evaluate', { flagKey: 'by-the-peer' }))?.body.value === true ? true : null,
    )

    execFileSync('mount', ['-o', 'remount,size=32m', dataDir])
    await until('there is room again', async () => {
      const response = await ask(full, 'PUT', '/flags/after', { key: 'after' })
      return response?.status === 503 ? null : true
    })
    acknowledged.push('after')
    await until('the peer has it all', async () => {
      const held = await flagKeysOf(peer)
      return acknowledged.every((key) => held.has(key)) ? true : null
    })
    // The first evaluations ran before their flag existed.
    const failures = (await load.stop()).failures.filter((failure) => !failure.includes('answered 404'))
    expect(failures).toEqual([])
    expect(await full.end('SIGKILL')).toBeNull()
    expect(await peer.end('SIGKILL')).toBeNull()
    const alone = await startNode({ dataDir, cluster })
    const held = await flagKeysOf(alone)
    expect(acknowledged.filter((key) => !held.has(key))).toEqual([])
  },
)
