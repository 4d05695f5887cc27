import { spawn } from 'node:child_process'
import { join } from 'node:path'
import fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import { context, documents } from '../../evaluation/arbitraries.ts'
import { ask, convergence, meshOf } from '../../support/cluster/api.ts'
import { type NodeProcess, spawnMain, whenReady } from '../../support/cluster/launch.ts'
import { makeDirectory, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'

const flagCount = 200
const contextCount = 50
const seed = Number(process.env.FUZZ_SEED ?? 1)
const emulator = process.env.FLAGS_ARM64_EMULATOR?.split(' ') ?? []

/**
 * Returns random flags without references to others. Excludes Unleash's bucketing, which is random for subjects without
 * the attribute.
 */
function drawFlags(): { readonly key: string }[] {
  const drawn = fc.sample(documents, { seed, numRuns: 2_000 }).flatMap(({ flags }) => flags)
  const alone = drawn.filter((flag) => !/"(flag|segment|unleash|unleashVariants)"/.test(JSON.stringify(flag)))
  return alone.slice(0, flagCount).map((flag, i) => ({ ...flag, key: `flag-${i}` }))
}

function drawContexts(): object[] {
  const sendable = context.map((attributes) => {
    const { targetingKey: _, ...others } = attributes
    return others
  })
  return fc
    .sample(sendable, { seed, numRuns: contextCount })
    .map((attributes, i) => ({ ...attributes, targetingKey: `user-${i}` }))
}

/** Starts a node like `startNode` with a timeout ten times as long, because an emulated processor is slow. */
function startEmulated(args: readonly string[]): Promise<NodeProcess> {
  const runtime = [...emulator, process.env.FLAGS_ARM64_RUNTIME ?? '']
  const place = ['--host', '127.0.0.1', '--port', '0', '--mesh-port', '0', '--data-dir', makeDirectory()]
  const child = spawnMain([...place, ...args], { runtime })
  onTestFinished(() => void child.kill('SIGKILL'))
  return whenReady(child, 1_000_000)
}

async function responsesOf(node: NodeProcess, requests: readonly object[]): Promise<unknown[]> {
  const response = await ask(node, 'POST', '/evaluate/batch', { requests })
  expect(response?.status).toBe(200)
  return response?.body.results as unknown[]
}

test('an emulated arm64 node and one of this machine form a mesh, and agree on its root and on 10,000 evaluations', async () => {
  const cluster = uniqueCluster()
  // The emulator does not support multicast.
  const own = await startNode({ dataDir: makeDirectory(), cluster, args: ['--multicast', 'off'] })
  const seeds = (await meshOf(own)).members.map(({ address }) => address)
  const nodes = [own, await startEmulated(['--cluster', cluster, '--multicast', 'off', '--seeds', `${seeds}`])]
  await convergence(nodes)

  // Each node imports half of the flags.
  const flags = drawFlags()
  expect(flags).toHaveLength(flagCount)
  const halves = [flags.slice(flagCount / 2), flags.slice(0, flagCount / 2)]
  const written = nodes.map((node, i) => ask(node, 'POST', '/import?format=flags', { flags: halves[i] }))
  expect((await Promise.all(written)).map((response) => response?.status)).toEqual([200, 200])
  await convergence(nodes)
  for (const node of nodes) expect((await meshOf(node)).ruleset.flags).toBe(flagCount)

  const reasons = new Map<unknown, number>()
  for (const context of drawContexts()) {
    const requests = flags.map(({ key }) => ({ flagKey: key, context }))
    const [own, emulated] = await Promise.all(nodes.map((node) => responsesOf(node, requests)))
    expect(emulated).toEqual(own)
    for (const { reason } of own as { reason?: string }[]) reasons.set(reason, (reasons.get(reason) ?? 0) + 1)
  }
  // Confirms that the evaluations cover all these reasons.
  for (const reason of ['SPLIT', 'TARGETING_MATCH', 'DISABLED']) expect(reasons.get(reason)).toBeGreaterThan(100)
})

test('the executable file for arm64 starts a node that evaluates', async () => {
  const [command = '', ...options] = emulator
  const executable = join(import.meta.dirname, '../../../dist/flags-mesh-linux-arm64')
  const place = ['--host', '127.0.0.1', '--port', '0', '--mesh-port', '0', '--multicast', 'off']
  const env = { ...process.env, XDG_CACHE_HOME: makeDirectory() }
  const args = [...options, executable, 'serve', ...place, '--data-dir', makeDirectory()]
  const child = spawn(command, args, { env, stdio: ['ignore', 'pipe', 'pipe'] })
  onTestFinished(() => void child.kill('SIGKILL'))
  const node = await whenReady(child, 1_000_000)
  expect((await ask(node, 'POST', '/flags', { key: 'new-checkout', enabled: true }))?.status).toBe(201)
  expect((await ask(node, 'GET', '/flags/new-checkout/evaluate?user_id=user-1'))?.body).toMatchObject({ enabled: true })
})
