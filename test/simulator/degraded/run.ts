import { FlagsError } from '../../../src/base/errors.ts'
import { randomHex, randomInteger, sample } from '../../../src/base/random.ts'
import { writeFormat } from '../../../src/catalog/writes/write-format.ts'
import { compression } from '../../../src/node/compression.ts'
import { changeBy } from '../../support/write-as.ts'
import { advance, finished, SimCatalogs } from '../sim-catalogs.ts'
import type { SimNode } from '../sim-node.ts'
import { Simulation } from '../simulation.ts'
import { hasData, SimBalancer } from './balancer.ts'
import { type DegradationName, degradations, repair } from './faults.ts'

const namespace = 'default'
const change = changeBy({ id: 'sim', name: 'sim', from: '' })
const stepMs = 5
const writeEveryMs = 300
const faultAtMs = 3_000
const settledAtMs = faultAtMs + 10_000
const endAtMs = settledAtMs + 6_000

interface Write {
  readonly user: string
  readonly node: SimNode
  readonly atMs: number
  tookMs?: number
  isWarned: boolean
}

/**
 * Degrades one node per fault, while callers add users to one segment through a load balancer. Two nodes stay healthy.
 * The faults strike at a random step of a write at the first degraded node.
 */
export async function runDegraded(seed: number, faults: readonly DegradationName[]) {
  const simulation = new Simulation({ seed, nodes: 2 + faults.length, node: { format: writeFormat(compression) } })
  const { random, queue, nodes } = simulation
  const catalogs = new SimCatalogs(simulation, {})
  simulation.onEvent((node, event) => catalogs.loaded(node)?.onReplicaEvent(event))
  const balancer = new SimBalancer(simulation)
  const [healthy, other, ...degraded] = sample(random, nodes, nodes.length) as [SimNode, SimNode, SimNode, ...SimNode[]]
  const usersAt = (node: SimNode) => catalogs.of(node).segments.get(namespace, 'beta')?.included ?? []
  const isOn = (node: SimNode) => catalogs.of(node).ruleset.find(namespace, 'default', 'pay')?.isOn(0) === true
  const writes: Write[] = []

  function addUser(node: SimNode, atMs: number): void {
    const catalog = catalogs.of(node)
    const write: Write = { user: randomHex(random, 8), node, atMs, isWarned: false }
    const startedMs = queue.nowMs
    const onTurnEnded = (ranInOrder: boolean) => {
      write.isWarned = !ranInOrder || !node.isUp || node.rules.peers().length < nodes.length - 1
    }
    writes.push(write)
    catalog
      .write({ ...change, ack: { onTurnEnded } }, async (options) => {
        await balancer.checkAdmission(node)
        return catalog.segments.patch(namespace, 'beta', { included: [...usersAt(node), write.user] }, options)
      })
      .then(() => Object.assign(write, { tookMs: queue.nowMs - startedMs }), ignoreRefusal)
  }

  function setSwitch(node: SimNode, enabled: boolean): void {
    const { write, flags } = catalogs.of(node)
    const request = { ...change, kind: enabled ? 'change' : 'switch-off' } as const
    const patch = enabled ? { enabled, owner: 'shop' } : { enabled }
    write(request, (options) => flags.patch(namespace, 'pay', patch, options)).catch(ignoreRefusal)
  }

  const first = catalogs.of(healthy)
  // The segment exceeds a datagram.
  const included = Array.from({ length: 60 }, () => randomHex(random, 16))
  const document = { flags: [{ key: 'pay', enabled: true }], segments: [{ key: 'beta', included }] }
  await finished(
    simulation,
    first.write(change, (options) => first.importDocument(document, 'merge', namespace, options)),
  )

  const strikeAtMs = faultAtMs + stepMs * randomInteger(random, 10)
  const report = { unavailableMs: 0, servedOnMs: 0 }
  for (let atMs = 0; atMs < endAtMs; atMs += stepMs) {
    const serving = balancer.readyNodes().filter(hasData)
    if (serving.length === 0) report.unavailableMs += stepMs
    if (atMs >= settledAtMs && serving.some(isOn)) report.servedOnMs += stepMs
    if (atMs % writeEveryMs === 0)
      for (const node of sample(random, serving.filter(takesRequests), 1)) addUser(node, atMs)
    if (atMs === faultAtMs) {
      addUser(degraded[0], atMs)
      setSwitch(degraded[0], true)
    }
    if (atMs === strikeAtMs)
      for (const [index, name] of faults.entries()) degradations[name](simulation, degraded[index] as SimNode, other)
    if (atMs === faultAtMs + 1_000) setSwitch(healthy, false)
    await advance(simulation, stepMs)
  }
  repair(simulation)
  await advance(simulation, 8_000)
  simulation.converge()
  // A repaired disk shows with the next write.
  addUser(healthy, endAtMs)
  await advance(simulation, 3_000)

  const users = new Set(usersAt(healthy))
  const lost = writes.filter(({ user, tookMs }) => tookMs !== undefined && !users.has(user))
  const unhealthy = faults.includes('broken link') ? [...degraded, other] : degraded
  const settled = writes.filter(({ atMs }) => atMs >= settledAtMs)
  return {
    ...report,
    lostAtHealthyNodes: lost.filter(({ node }) => !unhealthy.includes(node)).length,
    lostWithoutWarning: lost.filter(({ isWarned }) => !isWarned).length,
    lostOrFailedOnceSettled: settled.filter(({ user }) => !users.has(user)).length,
    slowdown: medianMs(settled) / medianMs(writes.filter(({ atMs }) => atMs < faultAtMs)),
    nodesOnAfterRepair: nodes.filter(isOn).length,
    nodesNotReadyAfterRepair: nodes.length - balancer.readyNodes().length,
  }
}

/** A restarted node waits until it agrees with a peer. */
function takesRequests({ isPaused, life, rules }: SimNode): boolean {
  return !isPaused && (life === 1 || rules.peers().some(({ root }) => root === rules.root()))
}

function ignoreRefusal(error: unknown): void {
  if (!(error instanceof FlagsError) || error.status !== 503) throw error
}

function medianMs(writes: readonly Write[]): number {
  return writes.map(({ tookMs = endAtMs }) => tookMs).sort((a, b) => a - b)[writes.length >> 1] ?? Number.NaN
}
