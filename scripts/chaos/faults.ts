import { setTimeout as delay } from 'node:timers/promises'
import { type Random, randomFraction, randomInteger, sample } from '../../src/base/random.ts'
import { ask } from '../../test/support/cluster/api.ts'
import type { VirtualNetwork } from '../../test/support/cluster/virtual-network.ts'
import type { Cluster } from './cluster.ts'
import { sendImport } from './imports.ts'

export interface Strike {
  /** The affected nodes, and the evidence that the fault had an effect. */
  readonly what: string
  /** The end of the fault (monotonic ms): the network is healed, the process resumes or it is restarted. */
  readonly endedMs: number
  /** The time until restarted nodes were ready, or 0 without a restart. */
  readonly startingMs: number
}

export interface Fault {
  readonly key: string
  readonly name: string
  /** True if the fault requires a virtual network. */
  readonly needsNetwork: boolean
  /** Injects the fault, waits and repairs it. Throws if the fault had no effect. */
  strike(cluster: Cluster, random: Random): Promise<Strike>
}

const pauseMs = 5_000
const lossPercent = 30
const slowKbit = 512
const narrowKbit = 1_000
/** Imports of 300 flags take about a second over such a link. */
const narrowMs = 10_000

/** The kinds of faults. Each strike draws its nodes and durations from `random`. */
export const faults: readonly Fault[] = [
  {
    key: 'crash',
    name: 'crash (SIGKILL)',
    needsNetwork: false,
    strike: (cluster, random) => crash(cluster, random, false),
  },
  {
    key: 'disk',
    name: 'crash and loss of the disk',
    needsNetwork: false,
    strike: (cluster, random) => crash(cluster, random, true),
  },
  { key: 'stop', name: 'stop (SIGTERM) and loss of the disk', needsNetwork: false, strike: stop },
  { key: 'rolling', name: 'replacement of all nodes and disks', needsNetwork: false, strike: replaceAll },
  { key: 'pause', name: `pause of ${pauseMs / 1_000} s (SIGSTOP)`, needsNetwork: false, strike: pause },
  { key: 'power', name: 'crash of all nodes', needsNetwork: false, strike: powerLoss },
  {
    key: 'halves',
    name: 'partition into halves',
    needsNetwork: true,
    strike: (cluster, random) => cut(cluster, random, Math.floor(cluster.nodes.length / 2)),
  },
  {
    key: 'island',
    name: 'isolated node',
    needsNetwork: true,
    strike: (cluster, random) => cut(cluster, random, 1),
  },
  { key: 'loss', name: `${lossPercent} % packet loss`, needsNetwork: true, strike: loss },
  { key: 'narrow', name: `${narrowKbit / 1_000} Mbit/s between all nodes`, needsNetwork: true, strike: narrow },
  { key: 'author', name: 'importing node paused', needsNetwork: false, strike: pauseAuthor },
  { key: 'slow', name: `uplink of ${slowKbit} kbit/s`, needsNetwork: true, strike: slow },
]

async function crash(cluster: Cluster, random: Random, emptied: boolean): Promise<Strike> {
  const node = randomInteger(random, cluster.nodes.length)
  const downMs = between(random, 500, 4_000)
  const before = await cluster.kill(node)
  if (emptied) cluster.wipe(node)
  await delay(downMs)
  const endedMs = performance.now()
  const after = await cluster.start(node)
  if (emptied !== (before.id !== after.id))
    throw new Error(`node ${node} came back as ${after.id} and was ${before.id}`)
  return restarted(`node ${node}, down for ${seconds(downMs)}`, endedMs)
}

/** Replaces a node and its disk, as an autoscaler does. */
async function stop(cluster: Cluster, random: Random): Promise<Strike> {
  const node = randomInteger(random, cluster.nodes.length)
  await cluster.stop(node)
  cluster.wipe(node)
  const endedMs = performance.now()
  await cluster.start(node)
  return restarted(`node ${node}`, endedMs)
}

/** Replaces all nodes and their disks one after another. */
async function replaceAll(cluster: Cluster): Promise<Strike> {
  const startedMs = performance.now()
  for (const node of cluster.nodes) {
    await cluster.stop(node)
    cluster.wipe(node)
    await cluster.start(node)
  }
  const tookMs = performance.now() - startedMs
  return { what: `${cluster.nodes.length} nodes in ${seconds(tookMs)}`, endedMs: performance.now(), startingMs: 0 }
}

/** Replaces a node that receives everything from a peer with a slow uplink, as all of them have. */
async function slow(cluster: Cluster, random: Random): Promise<Strike> {
  const { network } = cluster
  if (network === null) throw new Error('on loopback there is no wire to throttle')
  const node = randomInteger(random, cluster.nodes.length)
  for (const host of network.hosts) network.throttle(host, slowKbit)
  await cluster.kill(node)
  cluster.wipe(node)
  const startedMs = performance.now()
  await cluster.start(node)
  const startingMs = performance.now() - startedMs
  network.heal()
  return {
    what: `node ${node}, ready ${seconds(startingMs)} after the restart`,
    endedMs: performance.now(),
    startingMs,
  }
}

/** Slows all links down while imports continue. */
async function narrow({ network }: Cluster): Promise<Strike> {
  if (network === null) throw new Error('on loopback there is no wire to throttle')
  for (const host of network.hosts) network.throttle(host, narrowKbit)
  await delay(narrowMs)
  network.heal()
  return over(`for ${seconds(narrowMs)}`)
}

/** Suspends a node while its peers receive an import of it. */
async function pauseAuthor(cluster: Cluster, random: Random): Promise<Strike> {
  const node = randomInteger(random, cluster.nodes.length)
  const author = cluster.serving(node)
  if (author === null) throw new Error(`node ${node} does not run`)
  const afterMs = between(random, 20, 150)
  const imported = sendImport(author, 2 * between(random, 1, 1_000_000))
  await delay(afterMs)
  const strike = await pauseNode(cluster, node)
  await imported
  return { ...strike, what: `node ${node}, ${afterMs} ms after its request` }
}

function pause(cluster: Cluster, random: Random): Promise<Strike> {
  return pauseNode(cluster, randomInteger(random, cluster.nodes.length))
}

async function pauseNode(cluster: Cluster, node: number): Promise<Strike> {
  const life = cluster.pause(node)
  let answered = false
  const probe = ask(life.process, 'GET', '/health/live').then(() => {
    answered = true
  })
  await delay(pauseMs)
  const bit = !answered
  cluster.resume(life)
  const endedMs = performance.now()
  await probe
  if (!bit) throw new Error(`node ${node} answered while it was stopped`)
  return { what: `node ${node}`, endedMs, startingMs: 0 }
}

async function powerLoss(cluster: Cluster, random: Random): Promise<Strike> {
  const downMs = between(random, 200, 1_000)
  await Promise.all(cluster.nodes.map((node) => cluster.kill(node)))
  await delay(downMs)
  const endedMs = performance.now()
  await Promise.all(cluster.nodes.map((node) => cluster.start(node)))
  return restarted(`all ${cluster.nodes.length} nodes, down for ${seconds(downMs)}`, endedMs)
}

async function cut(cluster: Cluster, random: Random, count: number): Promise<Strike> {
  const side = sample(random, cluster.nodes, count)
  const other = cluster.nodes.filter((node) => !side.includes(node))
  const forMs = between(random, 4_000, 12_000)
  const hosts = (nodes: readonly number[]) => nodes.flatMap((node) => cluster.host(node) ?? [])
  const fromWallMs = Date.now()
  const eaten = await onWire(cluster, forMs, (wire) => wire.partition(hosts(side), hosts(other)))
  cluster.cuts.push({ sides: [side, other], fromWallMs, toWallMs: Date.now() })
  return over(`nodes ${side.join(', ')} for ${seconds(forMs)}, ${eaten} packets`)
}

async function loss(cluster: Cluster, random: Random): Promise<Strike> {
  const forMs = between(random, 4_000, 12_000)
  const eaten = await onWire(cluster, forMs, (wire) => wire.lose(lossPercent))
  return over(`for ${seconds(forMs)}, ${eaten} packets`)
}

/** Applies a network fault for `forMs`. Returns the number of packets that it dropped. */
async function onWire({ network }: Cluster, forMs: number, spoil: (wire: VirtualNetwork) => void): Promise<number> {
  if (network === null) throw new Error('on loopback there is no wire to cut')
  const before = network.eaten()
  spoil(network)
  await delay(forMs)
  network.heal()
  const eaten = network.eaten() - before
  if (eaten === 0) throw new Error('not one packet was eaten')
  return eaten
}

function between(random: Random, minMs: number, maxMs: number): number {
  return Math.round(minMs + randomFraction(random) * (maxMs - minMs))
}

function restarted(what: string, endedMs: number): Strike {
  const startingMs = performance.now() - endedMs
  return { what: `${what}, ready ${seconds(startingMs)} after the restart`, endedMs, startingMs }
}

function over(what: string): Strike {
  return { what, endedMs: performance.now(), startingMs: 0 }
}

function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`
}
