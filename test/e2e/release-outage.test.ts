import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ask, convergence, meshOf } from '../support/cluster/api.ts'
import { makeDirectory, type NodeProcess, runMain, startNode, uniqueCluster } from '../support/cluster/node-process.ts'
import { copyDirectory, hourMs, readPercentages, releaseIn, shiftClock } from '../support/cluster/release-clock.ts'

const run = (node: NodeProcess, ...args: string[]) => runMain(args, { FLAGS_URL: node.url })

/** Returns a function that starts the same node again, with its clock some hours ahead. */
function createMachine(cluster: string, dataDir = makeDirectory()) {
  return async (hours: number, seed?: NodeProcess) => {
    const seeds = seed ? ['--seeds', (await meshOf(seed)).members[0]?.address ?? ''] : []
    return startNode({ dataDir, cluster, env: shiftClock(hours), args: ['--multicast', 'off', ...seeds] })
  }
}

async function release(node: NodeProcess) {
  await ask(node, 'POST', '/flags', { key: 'f', enabled: false })
  const result = await run(node, 'release', 'f', '--steps', '5,25,100', '--every', '1h', '--guard', 'error')
  expect(result).toMatchObject({ code: 0 })
}

const percentages = (node: NodeProcess, ...hours: number[]) => readPercentages(node, 'f', hours)

test.each(['SIGTERM', 'SIGKILL'] as const)(
  'a release stands still while its only node is down after %s',
  async (signal) => {
    const start = createMachine(uniqueCluster())
    let node = await start(0)
    await release(node)
    // The first outage ends before a step is due.
    for (const hours of [0.8, 24]) {
      await node.end(signal)
      node = await start(hours)
      expect(await percentages(node, hours, hours + 0.9, hours + 1.1, hours + 2.1)).toEqual([5, 5, 25, 100])
    }
    const file = join(makeDirectory(), 'during-outage.json')
    await run(node, 'export', '--at', new Date(Date.now() + 12 * hourMs).toISOString(), file)
    expect(await run(node, 'import', file)).toMatchObject({ code: 0 })
    expect(await percentages(node, 24)).toEqual([5])
  },
)

test.each(['SIGTERM', 'SIGKILL'] as const)('a release stands still while its data moves after %s', async (signal) => {
  const [cluster, dataDir] = [uniqueCluster(), makeDirectory()]
  const original = await createMachine(cluster, dataDir)(0)
  await release(original)
  await original.end(signal)
  const moved = await createMachine(cluster, copyDirectory(dataDir))(72)
  expect(await percentages(moved, 72, 72.9, 73.1, 74.1)).toEqual([5, 5, 25, 100])
})

test('after an outage, a release waits for all nodes', async () => {
  const cluster = uniqueCluster()
  const [startA, startB] = [createMachine(cluster), createMachine(cluster)]
  const a = await startA(0)
  const b = await startB(0, a)
  await release(a)
  await convergence([a, b])
  await a.end('SIGTERM')
  await b.end('SIGKILL')

  const first = await startA(24)
  expect(await percentages(first, 24, 48)).toEqual([5, 5])
  expect((await run(first, 'rollouts')).out).toContain('until all nodes are back')
  const second = await startB(24, first)
  expect(await percentages(second, 24)).toEqual([5])
  await expect.poll(() => percentages(second, 24.9, 25.1, 26.1)).toEqual([5, 25, 100])
})

test('a node with a new disk also waits for a member that only its peer knows', async () => {
  const cluster = uniqueCluster()
  const start = createMachine(cluster)
  const a = await start(0)
  const lost = await createMachine(cluster)(0, a)
  const address = (await meshOf(lost)).members[0]?.address ?? ''
  await release(a)
  await convergence([a, lost])
  await a.end('SIGTERM')
  await lost.end('SIGKILL')

  const first = await start(24)
  const added = await createMachine(cluster)(24, first)
  expect(await percentages(added, 24, 48)).toEqual([5, 5])
  expect(await run(first, 'forget', address)).toMatchObject({ code: 0 })
  await expect.poll(() => percentages(added, 24.9, 25.1)).toEqual([5, 25])
})

test('a node that restarts alone does not rewind a release that its peer kept serving', async () => {
  const cluster = uniqueCluster()
  const [startA, startB] = [createMachine(cluster), createMachine(cluster)]
  const a = await startA(0)
  const b = await startB(0, a)
  await releaseIn(b, 15_000)
  await b.end('SIGTERM')
  await expect.poll(() => percentages(a, 0), { timeout: 60_000 }).toEqual([100])

  const alone = await startB(0)
  expect(await percentages(alone, 0)).toEqual([5])
  await alone.end('SIGTERM')
  let isMerged = false
  const merging = startB(0, a)
    .then((back) => convergence([a, back]))
    .finally(() => (isMerged = true))
  while (!isMerged) expect(await percentages(a, 0)).toEqual([100])
  await merging
  expect(await percentages(a, 0)).toEqual([100])
})

test('a node that returns after a restore brings a later release at the step that it had', async () => {
  const cluster = uniqueCluster()
  const startOriginal = createMachine(cluster)
  const original = await startOriginal(0)
  const file = join(makeDirectory(), 'flags.backup')
  await ask(original, 'POST', '/flags', { key: 'earlier' })
  await run(original, 'backup', file)
  await release(original)
  await original.end('SIGKILL')
  const restored = await createMachine(cluster)(24)
  expect(await run(restored, 'restore-backup', file)).toMatchObject({ code: 0 })
  await convergence([restored, await startOriginal(24, restored)])
  expect(await percentages(restored, 24, 24.9, 25.1)).toEqual([5, 5, 25])
})

test.each([
  ['deletion', ['delete', 'f', '--yes']],
  ['percentage', ['rollout', 'f', '2']],
  ['new release', ['release', 'f', '--steps', '7,9', '--every', '9d', '--yes']],
])('a returning node does not overwrite a %s that it has missed', async (_, command) => {
  const cluster = uniqueCluster()
  const [startA, startB] = [createMachine(cluster), createMachine(cluster)]
  const a = await startA(0)
  const b = await startB(0, a)
  await release(b)
  await b.end('SIGTERM')
  expect(await run(a, ...command)).toMatchObject({ code: 0 })
  await a.end('SIGTERM')
  const first = await startA(12)
  const read = async () => (await ask(first, 'GET', '/flags/f'))?.body.fallthrough
  const before = await read()
  await convergence([first, await startB(12, first)])
  expect(await read()).toEqual(before)
})

test('a release stands still while all nodes are suspended', async () => {
  const cluster = uniqueCluster()
  const a = await createMachine(cluster)(0)
  const nodes = [a, await createMachine(cluster)(0, a)]
  await releaseIn(a, 20_000)
  await convergence(nodes)
  const dueMs = Date.now() + 20_000
  for (const node of nodes) process.kill(node.pid, 'SIGSTOP')
  await expect.poll(() => Date.now(), { timeout: 60_000 }).toBeGreaterThan(dueMs)
  for (const node of nodes) process.kill(node.pid, 'SIGCONT')
  // The step is still ahead, and the release is running again.
  for (const node of nodes) await expect.poll(() => percentages(node, 0, 1)).toEqual([5, 100])
})

test('an edit that the first node back has missed does not bring back the old dates', async () => {
  const cluster = uniqueCluster()
  const [startA, startB, startC] = [createMachine(cluster), createMachine(cluster), createMachine(cluster)]
  const a = await startA(0)
  const [b, c] = await Promise.all([startB(0, a), startC(0, a)])
  await release(a)
  await convergence([a, b, c])
  await a.end('SIGTERM')
  expect(await run(b, 'rule', 'add', 'f', '--if', 'email endsWith @x.com', '--serve', 'on')).toMatchObject({ code: 0 })
  await Promise.all([b.end('SIGTERM'), c.end('SIGTERM')])
  const first = await startA(24)
  await convergence([first, ...(await Promise.all([startB(24, first), startC(24, first)]))])
  expect((await ask(first, 'GET', '/flags/f'))?.body.rules).toHaveLength(1)
  await expect.poll(() => percentages(first, 24, 24.9, 25.1)).toEqual([5, 5, 25])
})

test('a stale node that starts first after a move does not rewind the others', async () => {
  const [cluster, dirA, dirB] = [uniqueCluster(), makeDirectory(), makeDirectory()]
  const a = await createMachine(cluster, dirA)(0)
  const b = await createMachine(cluster, dirB)(0, a)
  await releaseIn(b, 20_000)
  await b.end('SIGTERM')
  await expect.poll(() => percentages(a, 0)).toEqual([100])
  await a.end('SIGTERM')
  const stale = await createMachine(cluster, copyDirectory(dirB))(5)
  expect(await percentages(stale, 5)).toEqual([5])
  await convergence([stale, await createMachine(cluster, copyDirectory(dirA))(5, stale)])
  expect(await percentages(stale, 5)).toEqual([100])
})

test('a restore counts neither a short outage nor one before the backup as served', async () => {
  const cluster = uniqueCluster()
  const start = createMachine(cluster)
  const original = await start(0)
  await release(original)
  await run(original, 'create', 'waiting')
  await run(original, 'release', 'waiting', '--every', '1h', '--guard', 'error', '--min-users', '1')
  await original.end('SIGTERM')
  const [restarted, file] = [await start(5), join(makeDirectory(), 'flags.backup')]
  await run(restarted, 'backup', file)
  await restarted.end('SIGKILL')

  const restored = await createMachine(cluster)(5.8)
  expect(await run(restored, 'restore-backup', file)).toMatchObject({ code: 0 })
  await expect.poll(() => percentages(restored, 6.7, 6.9)).toEqual([5, 25])
  const { rollouts } = (await ask(restored, 'GET', '/guards'))?.body ?? {}
  const [, { waiting }] = rollouts as [unknown, { waiting: { until: string } }]
  expect(Date.parse(waiting.until) - Date.now()).toBeGreaterThan(6.7 * hourMs)
})
