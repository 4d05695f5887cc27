import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { ask, convergence, meshOf } from '../../support/cluster/api.ts'
import { makeDirectory, type NodeProcess, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { copyDirectory, readPercentages, releaseIn, shiftClock } from '../../support/cluster/release-clock.ts'
import { buildRelease } from './earlier-programs.ts'

test.each([
  ['a shutdown', 'SIGTERM', []],
  ['a crash', 'SIGKILL', []],
  ["a member's crash without counters", 'SIGKILL', ['--usage-in-memory']],
] as const)('0.5.0 releases stand still for two days after %s', async (_, signal, options) => {
  const program = buildRelease('508efdd')
  const machine = { dataDir: makeDirectory(), cluster: uniqueCluster(), args: ['--multicast', 'off', ...options] }
  const old = await startNode({ ...machine, program })
  if (options.length > 0) {
    const args = [...machine.args, '--seeds', (await meshOf(old)).members[0]?.address ?? '']
    const peer = await startNode({ ...machine, program, args, dataDir: makeDirectory() })
    await ask(peer, 'POST', '/flags?ack=all', { key: 'shared' })
    await convergence([old, peer])
    await peer.end('SIGKILL')
  }
  const steps = '--steps 5,25,100 --every 1h'
  for (const command of [
    'create guarded',
    `release guarded ${steps} --guard error`,
    'create unguarded',
    `release unguarded ${steps}`,
    'create dated --on',
    'rollout dated 5',
    'rollout dated 25 --at +1h',
    'rollout dated 100 --at +2h',
  ])
    await promisify(execFile)(process.execPath, [program, ...command.split(' '), '--url', old.url])
  await old.end(signal)

  // A member's own directory would wait for its peer.
  for (const dataDir of [copyDirectory(machine.dataDir), ...(options.length > 0 ? [] : [machine.dataDir])]) {
    const node = await startNode({ ...machine, dataDir, env: shiftClock(48) })
    for (const key of ['guarded', 'unguarded'])
      expect(await readPercentages(node, key, [48, 48.9, 49.1, 50.1]), key).toEqual([5, 5, 25, 100])
    expect(await readPercentages(node, 'dated', [48])).toEqual([100])
  }
})

test.each(['0.5.0', 'current'])(
  'a copy that has run alone does not rewind the release of a %s cluster',
  async (version) => {
    const settings = { cluster: uniqueCluster(), args: ['--multicast', 'off'] }
    const release = { ...settings, ...(version === '0.5.0' && { program: buildRelease('508efdd') }) }
    const production = await startNode({ ...release, dataDir: makeDirectory() })
    const args = [...settings.args, '--seeds', (await meshOf(production)).members[0]?.address ?? '']
    const dataDir = makeDirectory()
    const original = await startNode({ ...release, dataDir, args })
    await releaseIn(original, 20_000)
    await original.end('SIGTERM')
    const copy = { ...settings, dataDir: copyDirectory(dataDir) }
    await expect.poll(() => readPercentages(production, 'f', [0]), { timeout: 60_000 }).toEqual([100])

    const alone = await startNode(copy)
    expect(await readPercentages(alone, 'f', [0, 1])).toEqual([5, 100])
    await alone.end('SIGTERM')
    let isMerged = false
    const merging = startNode({ ...copy, args })
      .then((back) => convergence([production, back]))
      .finally(() => (isMerged = true))
    while (!isMerged) expect(await readPercentages(production, 'f', [0])).toEqual([100])
    await merging
    expect(await readPercentages(production, 'f', [0])).toEqual([100])
  },
)

test.each(['with', 'without'])(
  'a 0.5.0 node that returns after a restore %s counters brings a later release at its step',
  async (counters) => {
    const program = buildRelease('508efdd')
    const options = counters === 'with' ? [] : ['--usage-in-memory']
    const machine = { dataDir: makeDirectory(), cluster: uniqueCluster(), args: ['--multicast', 'off', ...options] }
    const old = await startNode({ ...machine, program })
    const file = join(makeDirectory(), 'flags.backup')
    for (const command of [
      ['create', 'f'],
      ['backup', file],
      ['release', 'f', '--guard', 'error'],
    ])
      await promisify(execFile)(process.execPath, [program, ...command, '--url', old.url])
    const hasSaved = () => readFileSync(join(machine.dataDir, 'usage', 'flags.db-wal')).includes('vitals')
    if (counters === 'with') await expect.poll(hasSaved, { timeout: 90_000 }).toBe(true)
    await old.end('SIGKILL')

    const env = shiftClock(48)
    const restored = await startNode({
      ...machine,
      dataDir: makeDirectory(),
      env,
      args: [...machine.args, '--restore', file],
    })
    const seeds = ['--seeds', (await meshOf(restored)).members[0]?.address ?? '']
    const nodes = [restored, await startNode({ ...machine, program, env, args: [...machine.args, ...seeds] })]
    // Without counters, nothing shows that it was down, so it only hands over its changes.
    if (counters === 'with') await convergence(nodes)
    for (const node of counters === 'with' ? nodes : [restored])
      await expect.poll(() => readPercentages(node, 'f', [48, 48.9, 49.1]), { timeout: 60_000 }).toEqual([5, 5, 25])
  },
)

test.each(['0.5.0', 'upgraded'])(
  '--rejoin does not adopt the steps that a survivor has skipped: %s',
  async (version) => {
    const program = buildRelease('508efdd')
    const args = ['--multicast', 'off', '--usage-in-memory']
    const survivor = { dataDir: makeDirectory(), cluster: uniqueCluster(), args }
    let old = await startNode({ ...survivor, program })
    await releaseIn(old, 3_600_000)
    const file = join(makeDirectory(), 'flags.backup')
    await promisify(execFile)(process.execPath, [program, 'backup', file, '--url', old.url])
    await old.end('SIGKILL')

    const machine = { ...survivor, dataDir: makeDirectory() }
    const restored = await startNode({ ...machine, env: shiftClock(5), args: [...args, '--restore', file] })
    await expect.poll(() => readPercentages(restored, 'f', [5.9, 6.1])).toEqual([5, 100])
    await restored.end('SIGTERM')
    const env = shiftClock(5.05)
    old = await startNode({ ...survivor, program, env })
    if (version === 'upgraded') {
      await old.end('SIGTERM')
      old = await startNode({ ...survivor, env })
    }
    const rejoin = [...args, '--rejoin', '--seeds', (await meshOf(old)).members[0]?.address ?? '']
    const nodes = [old, await startNode({ ...machine, env, args: rejoin })]
    await convergence(nodes)
    for (const node of nodes) expect(await readPercentages(node, 'f', [5.9, 6.2])).toEqual([5, 100])
  },
)

/** Starts a current and a 0.5.0 node. Their functions start them again, with their clocks some hours ahead. */
async function startMixedCluster() {
  const [program, cluster] = [buildRelease('508efdd'), uniqueCluster()]
  const createMachine = (release: { program?: string }) => {
    const dataDir = makeDirectory()
    return async (hours: number, seed?: NodeProcess) => {
      const seeds = seed ? ['--seeds', (await meshOf(seed)).members[0]?.address ?? ''] : []
      return startNode({ ...release, dataDir, cluster, env: shiftClock(hours), args: ['--multicast', 'off', ...seeds] })
    }
  }
  const [startCurrent, startOld] = [createMachine({}), createMachine({ program })]
  const current = await startCurrent(0)
  const old = await startOld(0, current)
  await releaseIn(current, 3_600_000)
  await convergence([current, old])
  return { current, old, startCurrent, startOld }
}

test('a 0.5.0 node that comes back first does not hide an outage', async () => {
  const { current, old, startCurrent, startOld } = await startMixedCluster()
  await current.end('SIGTERM')
  await old.end('SIGTERM')
  const first = await startOld(5)
  const nodes = [first, await startCurrent(5, first)]
  await convergence(nodes)
  for (const node of nodes) await expect.poll(() => readPercentages(node, 'f', [5, 5.9, 6.1])).toEqual([5, 5, 100])
})

test.each(['before', 'after'])('an empty node that starts %s a 0.5.0 node notices its outage', async (order) => {
  const program = buildRelease('508efdd')
  const [cluster, dataDir] = [uniqueCluster(), makeDirectory()]
  const args = ['--multicast', 'off']
  const old = await startNode({ program, cluster, dataDir, args })
  await releaseIn(old, 3_600_000, 'guarded')
  for (const command of ['create unguarded', 'release unguarded --steps 5,100 --every 1h'])
    await promisify(execFile)(process.execPath, [program, ...command.split(' '), '--url', old.url])
  await old.end('SIGTERM')

  const machines = [{ dataDir: makeDirectory() }, { dataDir, program }]
  const nodes: NodeProcess[] = []
  // The first node's counters must not look like a sign of life from before the second one's start.
  const laterHours = 4 / 3_600
  for (const machine of order === 'before' ? machines : machines.toReversed()) {
    const seeds = nodes[0] ? ['--seeds', (await meshOf(nodes[0])).members[0]?.address ?? ''] : []
    nodes.push(
      await startNode({
        ...machine,
        cluster,
        env: shiftClock(5 + nodes.length * laterHours),
        args: [...args, ...seeds],
      }),
    )
  }
  for (const node of nodes)
    for (const key of ['guarded', 'unguarded'])
      await expect.poll(() => readPercentages(node, key, [5, 5.9, 6.1]), { timeout: 60_000 }).toEqual([5, 5, 100])
})

test('resuming after an outage does not overwrite an edit that only a 0.5.0 node has', async () => {
  const { current, old, startCurrent, startOld } = await startMixedCluster()
  // Whether an edit is lost depends on the order of the records in a sync, so try many.
  const keys = Array.from({ length: 20 }, (_, i) => `f${i}`)
  for (const key of keys) await releaseIn(current, 3_600_000, key)
  await convergence([current, old])
  await current.end('SIGTERM')
  const fallthrough = { variation: 'off' }
  for (const key of keys) await ask(old, 'PATCH', `/flags/${key}`, { fallthrough })
  await old.end('SIGTERM')
  const first = await startCurrent(5)
  await convergence([first, await startOld(5, first)])
  for (const key of keys) expect((await ask(first, 'GET', `/flags/${key}`))?.body.fallthrough).toEqual(fallthrough)
})
