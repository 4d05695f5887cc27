import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterAll, afterEach, expect, test, vi } from 'vitest'
import { firstTakenPort } from '../../../scripts/cluster/free-ports.ts'
import { ClusterDirectory } from '../../../scripts/cluster/local-node.ts'

const script = join(import.meta.dirname, '../../../scripts/cluster.ts')
const directory = mkdtempSync(join(tmpdir(), 'flags-cluster-'))
const home = new ClusterDirectory(join(directory, 'cluster'))
const basePort = await freePorts(4)

afterEach(() => home.stop(home.started()))
afterAll(() => rmSync(directory, { recursive: true, force: true }))

/** Returns the first of `count` consecutive free ports. */
async function freePorts(count: number): Promise<number> {
  for (let port = 20_000 + (process.pid % 10_000); port < 60_000; port += count)
    if ((await firstTakenPort('127.0.0.1', port, count)) === null) return port
  throw new Error('no ports are free')
}

function launch(...args: string[]): ChildProcess {
  const env = {
    ...process.env,
    FLAGS_CLUSTER_DIR: home.path,
    FLAGS_BASE_PORT: String(basePort),
    FLAGS_CLUSTER: `cluster-test-${process.pid}`,
  }
  return spawn(process.execPath, [script, ...args], { env, stdio: ['ignore', 'pipe', 'pipe'] })
}

async function run(...args: string[]): Promise<{ code: number | null; out: string; err: string }> {
  const child = launch(...args)
  const [out, err, [code]] = await Promise.all([
    text(child.stdout as NonNullable<typeof child.stdout>),
    text(child.stderr as NonNullable<typeof child.stderr>),
    once(child, 'exit') as Promise<[number | null]>,
  ])
  return { code, out, err }
}

/** Waits until all nodes see each other. A node that is busy for half a second is missing for a moment. */
async function untilComplete(nodes: number): Promise<void> {
  const complete = new RegExp(`ready +sees ${nodes} of ${nodes}`, 'g')
  await expect.poll(async () => (await run('status')).out.match(complete)?.length).toBe(nodes)
}

test('a detached mesh starts, is seen by status and logs, rejects a second one, and stops', async () => {
  const started = await run('3', '--detach')
  expect(started.code).toBe(0)
  // A start that takes more than three seconds shows its progress.
  expect(started.err).toMatch(/^starting 3 nodes \.\.\.\n([0-3] of 3 nodes are complete; .+\n)*$/)
  const lines = started.out.trimEnd().split('\n')
  expect(lines.slice(0, 3)).toEqual([0, 1, 2].map((i) => `node-${i} http://127.0.0.1:${basePort + i}`))
  expect(lines[3]).toMatch(/^mesh of 3 nodes ready in \d+\.\d s$/)
  expect(home.running().map(({ index }) => index)).toEqual([0, 1, 2])
  expect(existsSync(join(home.path, 'node-2/flags.db'))).toBe(true)

  await untilComplete(3)
  const logged = (await run('logs', '1')).out
  expect(logged).toMatch(/^node-1 \| \{.*"listening"/m)
  expect(logged).not.toContain('node-0 |')
  expect(await run('logs', '9')).toMatchObject({ code: 2, err: 'There is no log of node-9.\n' })
  expect(await run('3')).toMatchObject({
    code: 1,
    err: expect.stringContaining('3 nodes of this checkout run already'),
  })

  const [, second] = home.running()
  if (second === undefined) throw new Error('there is no second node')
  process.kill(second.pid, 'SIGKILL')
  await expect.poll(() => home.running().length).toBe(2)
  expect((await run('status')).out).toMatch(/node-1 .* ended, last log entry \d{4}-\d\d-\d\d \d\d:\d\d:\d\d/)
  expect(await run('restart')).toEqual({ code: 0, out: 'restarted node-1\n', err: '' })
  await untilComplete(3)
  expect(await run('restart')).toMatchObject({ code: 1, err: 'All nodes are running.\n' })

  expect(await run('stop')).toEqual({ code: 0, out: 'stopped 3 nodes\n', err: '' })
  expect(home.running()).toEqual([])
  expect((await run('status')).out).toBe('No node of this checkout runs.\n')
})

test('a node that restarts from another terminal keeps its admin key', async () => {
  vi.stubEnv('FLAGS_ADMIN_KEY', 'cluster-test-admin-key')
  expect(await run('2', '--detach')).toMatchObject({ code: 0 })
  vi.unstubAllEnvs()
  await untilComplete(2)
  expect(await run('restart', '1')).toMatchObject({ code: 0, out: 'restarted node-1\n' })
  expect((await fetch(`http://127.0.0.1:${basePort + 1}/flags`)).status).toBe(401)
  await run('stop')
})

test('in the foreground the logs are shown, and Ctrl-C stops what was started', async () => {
  const child = launch('2')
  let out = ''
  const ready = new Promise<void>((resolve) => {
    child.stdout?.setEncoding('utf8').on('data', (chunk) => {
      out += chunk
      if (/ready in .*\n/.test(out) && out.includes('node-1 | ')) resolve()
    })
  })
  await Promise.race([ready, once(child, 'exit')])
  expect(home.running()).toHaveLength(2)
  // The third node of the last mesh is not missing.
  const { members } = (await (await fetch(`http://127.0.0.1:${basePort}/mesh`)).json()) as { members: unknown[] }
  expect(members).toHaveLength(2)
  child.kill('SIGINT')
  const [code] = await once(child, 'close')
  expect(code).toBe(0)
  expect(out).toContain('"stopping"')
  expect(home.running()).toEqual([])
})

test('a port in use is named, and nothing is started', async () => {
  const squatter = createServer()
  squatter.listen(basePort + 1, '127.0.0.1')
  await once(squatter, 'listening')
  const { code, err } = await run('2', '--detach')
  squatter.close()
  expect(code).toBe(1)
  expect(err).toContain(`Port ${basePort + 1} of node-1 is in use`)
  expect(home.running()).toEqual([])
})

test('--fresh deletes earlier data, and a missing document is reported before the start', async () => {
  expect(existsSync(join(home.path, 'node-0'))).toBe(true)
  const { code, err } = await run('1', '--detach', '--import', '/nowhere/flags.json')
  expect({ code, err }).toEqual({ code: 1, err: 'There is no file /nowhere/flags.json to import.\n' })
  expect((await run('1', '--detach', '--fresh')).code).toBe(0)
  expect(existsSync(join(home.path, 'node-0'))).toBe(true)
  expect(existsSync(join(home.path, 'node-1'))).toBe(false)
  expect((await run('stop')).out).toBe('stopped 1 node\n')
})
