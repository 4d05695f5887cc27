import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import { ask, convergence, flagKeysOf, startWriters } from '../../support/cluster/api.ts'
import { startEvaluations } from '../../support/cluster/evaluation-load.ts'
import { type NodeProcess, uniqueCluster } from '../../support/cluster/node-process.ts'
import { until } from '../../support/cluster/until.ts'
import { buildRelease, testedReleases } from './earlier-programs.ts'
import { startMachine } from './machine.ts'

/** Time from the last write until all nodes see each other and hold the same ruleset. */
const convergenceMsMax = 5_000
/**
 * Time until all nodes have the same counts of evaluations. It takes about 10 s, and some minutes if a packet is lost:
 * see `frugalPace`.
 */
const countsMsMax = 5 * 60_000
/** Acknowledged writes while a node is down, and again after its return. */
const writesPerPhase = 40

/** Prereleases of 0.6.0 have no recording, but must upgrade too. */
const prereleases = process.env.CI_SHORT ? [] : ['4fd14aef', '4f12300c']
const builds = [...testedReleases, ...prereleases]

test.each(builds)('a mesh of %s is upgraded node by node, then one node is rolled back', async (release) => {
  const earlier = buildRelease(release)
  const cluster = uniqueCluster()
  const env = { FLAGS_MESH_KEY: randomBytes(32).toString('base64') }
  const machines = await Promise.all([1, 2, 3].map(() => startMachine(cluster, env, earlier)))
  const nodes = () => machines.map(({ node }) => node)
  const [first] = nodes()
  await convergence(nodes())
  expect((await ask(first!, 'POST', '/flags', { key: 'asked', enabled: true }))?.status).toBe(201)
  await convergence(nodes())
  for (const machine of machines) machine.evaluations = startEvaluations([machine.node], 'asked')

  const acknowledged: string[] = []
  const write = async (at: readonly NodeProcess[], phase: string): Promise<void> => {
    const writers = startWriters(at, phase, 10)
    await until('the writes are acknowledged', async () => writers.acknowledged.length >= writesPerPhase || null)
    await writers.stop()
    acknowledged.push(...writers.acknowledged)
  }

  let evaluations = 0
  const steps = [{ machine: 0 }, { machine: 1 }, { machine: 2 }, { machine: 1, program: earlier }]
  for (const [step, { machine: index, program }] of steps.entries()) {
    const machine = machines[index]!
    const { asked, failures } = await machine.evaluations.stop()
    expect(failures).toEqual([])
    evaluations += asked
    const others = nodes().filter((node) => node !== machine.node)
    const written = write(others, `without-${index}-in-step-${step}`)
    expect(await machine.node.end('SIGTERM')).toBe(0)
    machine.node = await machine.start(program)
    machine.evaluations = startEvaluations([machine.node], 'asked')
    await written
    await write(nodes(), `all-in-step-${step}`)

    await convergence(nodes(), undefined, convergenceMsMax)
    for (const node of nodes()) {
      const keys = await flagKeysOf(node)
      expect(acknowledged.filter((key) => !keys.has(key))).toEqual([])
    }
  }

  const reports = await Promise.all(machines.map(({ evaluations }) => evaluations.stop()))
  expect(reports.flatMap(({ failures }) => failures)).toEqual([])
  for (const { log } of nodes()) expect(log.filter(({ msg }) => msg === 'member down')).toEqual([])
  // The first release does not count evaluations.
  if (release === '8c66878') return
  for (const { asked } of reports) evaluations += asked
  const counted = async (node: NodeProcess) => (await ask(node, 'GET', '/flags/asked/usage'))?.body.evaluations
  await expect
    .poll(() => Promise.all(nodes().map(counted)), { interval: 500, timeout: countsMsMax })
    .toEqual(nodes().map(() => evaluations))
})
