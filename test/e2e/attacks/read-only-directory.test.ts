import { execFileSync, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { ask, convergence, flagKeysOf, meshOf, metric } from '../../support/cluster/api.ts'
import { makeDirectory, type NodeProcess, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { until } from '../../support/cluster/until.ts'
import { testWith } from '../../support/test-with.ts'

const isRoot = process.getuid?.() === 0 && process.platform === 'linux'

/** Returns a directory on its own file system. */
function makeDisk(): string {
  const directory = makeDirectory()
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=16m', 'flags-test', directory])
  onTestFinished(() => void execFileSync('umount', ['--lazy', directory]))
  return directory
}

function remount(directory: string, mode: 'ro' | 'rw'): void {
  execFileSync('mount', ['-o', `remount,${mode}`, directory])
}

async function expectRejecting(node: NodeProcess): Promise<void> {
  const rejected = await ask(node, 'POST', '/flags', { key: 'refused' })
  expect(rejected).toMatchObject({ status: 503, body: { code: 'STORAGE_UNAVAILABLE' } })
  expect(rejected?.body.detail).toMatch(/cannot be written \(/)
  expect((await ask(node, 'GET', '/health'))?.status).toBe(503)
  expect((await ask(node, 'GET', '/health/ready'))?.status).toBe(200)
}

testWith('root on Linux', isRoot)(
  'a node on a disk that has become read-only starts, evaluates the last stored flags, and rejects writes; when the disk is writable again, it stores them',
  async () => {
    const [cluster, dataDir] = [uniqueCluster(), makeDisk()]
    const node = await startNode({ dataDir, cluster })
    for (const key of ['first', 'last']) {
      expect((await ask(node, 'POST', '/flags', { key, enabled: true }))?.status).toBe(201)
    }
    const { self } = await meshOf(node)
    // The last writes are only in the write-ahead log, which SQLite cannot recover in a read-only directory.
    expect(await node.end('SIGKILL')).toBeNull()
    remount(dataDir, 'ro')

    const peer = await startNode({ dataDir: makeDirectory(), cluster })
    const reading = await startNode({ dataDir, cluster })
    expect(await flagKeysOf(reading)).toEqual(new Set(['first', 'last']))
    expect((await meshOf(reading)).self.id).toBe(self.id)
    expect((await ask(reading, 'POST', '/evaluate', { flagKey: 'last' }))?.body).toMatchObject({ value: true })
    await expectRejecting(reading)
    expect(reading.log.find(({ msg }) => msg === 'storage unavailable, rejecting writes')).toBeDefined()
    // The node receives the writes of others. They are stored only on its peers.
    await convergence([peer, reading])
    expect((await ask(peer, 'POST', '/flags', { key: 'by-the-peer' }))?.status).toBe(201)
    await convergence([peer, reading])
    expect(await flagKeysOf(reading)).toEqual(new Set(['first', 'last', 'by-the-peer']))

    remount(dataDir, 'rw')
    await until('it stores again', async () => ((await ask(reading, 'GET', '/health'))?.status === 200 ? true : null))
    expect((await ask(reading, 'POST', '/flags', { key: 'mended' }))?.status).toBe(201)
    await until('what came meanwhile is stored as well', async () =>
      (await metric(reading, 'flags_storage_records_written_total')) >= 8 ? true : null,
    )
    await peer.end('SIGKILL')
    expect(await reading.end('SIGTERM')).toBe(0)
    const after = await startNode({ dataDir, cluster })
    expect(await flagKeysOf(after)).toEqual(new Set(['first', 'last', 'by-the-peer', 'mended']))
  },
)

testWith('root on Linux', isRoot)(
  'an empty read-only directory stops no node either: its peers are its memory',
  async () => {
    const [cluster, dataDir] = [uniqueCluster(), makeDisk()]
    remount(dataDir, 'ro')
    const peer = await startNode({ dataDir: makeDirectory(), cluster })
    expect((await ask(peer, 'POST', '/flags', { key: 'by-the-peer', enabled: true }))?.status).toBe(201)
    const reading = await startNode({ dataDir, cluster })
    await convergence([peer, reading])
    expect((await ask(reading, 'POST', '/evaluate', { flagKey: 'by-the-peer' }))?.body).toMatchObject({ value: true })
    await expectRejecting(reading)
  },
)

/**
 * Creates a journaling file system that can fail like a broken SD card: the kernel then rejects writes to open files.
 * Returns null if the system does not support it.
 */
function makeFailingDisk(): { readonly directory: string; fail(): void } | null {
  const [directory, image] = [makeDirectory(), join(makeDirectory(), 'disk.img')]
  try {
    execFileSync('truncate', ['-s', '16M', image])
    execFileSync('mkfs.ext4', ['-q', image])
    execFileSync('mount', ['-o', 'loop', image, directory], { stdio: 'pipe' })
  } catch {
    return null
  }
  onTestFinished(() => void execFileSync('umount', ['--lazy', directory]))
  return {
    directory,
    fail() {
      // The command can report that the disk is read-only, which is the intent.
      spawnSync('mount', ['-o', 'remount,abort', directory])
    },
  }
}

testWith('root on Linux', isRoot)(
  'a disk that turns read-only under a running node stops writes and nothing else',
  async (context) => {
    const disk = makeFailingDisk()
    if (disk === null) return context.skip('this machine makes no file system in a file')
    const cluster = uniqueCluster()
    const node = await startNode({ dataDir: disk.directory, cluster })
    expect((await ask(node, 'POST', '/flags', { key: 'stored', enabled: true }))?.status).toBe(201)
    disk.fail()
    const rejected = await ask(node, 'POST', '/flags', { key: 'refused' })
    expect(rejected).toMatchObject({ status: 503, body: { code: 'STORAGE_UNAVAILABLE' } })
    expect(rejected?.body.detail).toMatch(/the disk (fails|can no longer be written)/)
    expect(await ask(node, 'GET', '/health')).toMatchObject({ status: 503 })
    expect((await ask(node, 'GET', '/health/ready'))?.status).toBe(200)
    expect((await ask(node, 'POST', '/evaluate', { flagKey: 'stored' }))?.body).toMatchObject({ value: true })
    expect((await ask(node, 'GET', '/flags/refused'))?.status).toBe(404)
    // The node can restart as long as the disk is readable.
    expect(await node.end('SIGKILL')).toBeNull()
    const again = await startNode({ dataDir: disk.directory, cluster })
    expect((await ask(again, 'POST', '/evaluate', { flagKey: 'stored' }))?.body).toMatchObject({ value: true })
    await expectRejecting(again)
  },
)
