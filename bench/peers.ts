import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { z } from 'zod'
import { freeTcpPort } from '../scripts/cluster/free-ports.ts'
import { until } from '../test/support/cluster/until.ts'
import { flagd } from './peers/flagd.ts'
import { type Asked, answered, ofrep, type Peer, type Protocol } from './peers/peer.ts'
import { relayProxy } from './peers/relay-proxy.ts'
import { unleashEdge } from './peers/unleash-edge.ts'
import { hasRollout } from './support/company.ts'
import { startCompanyNode } from './support/company-node.ts'
import { startFixed } from './support/fixed-responses.ts'
import { machine, publish } from './support/report.ts'
import { measureInTurn, type Side, type Summary, startBare, tellBare } from './support/sides.ts'
import { generator, onCore, type Question } from './support/wrk.ts'

/**
 * Compares a node with other feature-flag servers on the PATH: the flags of the generated company and the same users,
 * each server alone on one core, in turn. The node checks keys. Servers that send fixed bytes show the limit of the
 * network. Prints how the work of each server differs. `node bench/peers.ts [single bulk5 bulk350] [--rounds 3]
 * [--seconds 3] [--connections 64] [--traffic service|browser|generator] [--version-of unleash-edge=20.1.0]`
 */

/** Milliseconds for one response from which a server gets few connections. */
const slowMs = 10

/** A server with its requests and the parser of its responses. */
interface Competitor extends Side, Pick<Protocol, 'valuesOf'> {
  readonly question: Question
}

type Started = Competitor & Pick<Peer, 'hasPrerequisites'> & { readonly child: ChildProcess }

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '3' },
    connections: { type: 'string', default: '64' },
    traffic: { type: 'string', default: 'service' },
    'version-of': { type: 'string', multiple: true, default: [] },
  },
})
const traffic = z.enum(['service', 'browser', 'generator']).parse(values.traffic)
const pace = {
  rounds: Number(values.rounds),
  seconds: Number(values.seconds),
  connections: Number(values.connections),
}
const routes = (Object.keys(answered) as Asked[]).filter(
  (route) => positionals.length === 0 || positionals.includes(route),
)

const folder = mkdtempSync(join(tmpdir(), 'flags-peers-'))
const children = new Set<ChildProcess>()
process.once('exit', () => {
  for (const child of children) child.kill('SIGKILL')
  rmSync(folder, { recursive: true })
})

const peers = [flagd, relayProxy, unleashEdge].filter(isThere)
if (peers.length === 0) {
  console.error('No other server is on the PATH: there is nothing to compare with.')
  process.exit(1)
}
const about = peers.map((peer) => ({ name: peer.command, version: versionOf(peer), unequal: peer.unequal }))
for (const { name, version, unequal } of about)
  console.log(`${name}, ${version ?? 'unknown version'}. Not equal: ${unequal}.`)

const [bare, node] = [await startBare(), await startCompanyNode()]
children.add(bare.child)
const results: Partial<Record<Asked, readonly Summary[]>> = {}
for (const route of routes) {
  const rows = await compare(route)
  results[route] = rows
  const costOf = (name: string) => rows.find(({ side }) => side === name)?.cpuUsPerRequest ?? Number.NaN
  const times = Math.min(...peers.map(({ command }) => costOf(command))) / costOf('a node')
  console.log(`\n${route}: ${times.toFixed(2)} times the requests of the best other`)
  console.table(rows)
}
if (routes.length === Object.keys(answered).length) {
  publish('peers', { ...pace, generator, traffic, peers: about, routes: results })
}
console.log(
  `medians of ${pace.rounds} rounds of ${pace.seconds} s in turn, ${pace.connections} connections, ${machine()}`,
)
process.exit()

/** Measures servers with fixed bytes, this node and the others. */
async function compare(route: Asked): Promise<readonly Summary[]> {
  const headers = { 'x-api-key': await node.makeKey(route === 'bulk5' ? 'five' : 'shop') }
  const question = { ...ofrep.question(route), headers, traffic }
  const ours = { ...ofrep, name: 'a node', origin: node.url, pid: node.pid, question }
  await tellBare(bare, ours, question)
  const bytes = Buffer.from(JSON.stringify(await responseOf(ours, 0)))
  const fixed = await startFixed(mkdtempSync(join(folder, 'fixed-')), bytes, question)
  for (const { child } of fixed) children.add(child)
  const others = await Promise.all(peers.map((peer) => start(peer, route)))
  for (const other of others) await check(other, ours, route)
  const references = [bare, ...fixed].map((side) => ({ ...side, question }))
  const compared = await measureInTurn([...references, ours, ...others], pace)
  for (const { child } of [...fixed, ...others]) {
    child.kill('SIGKILL')
    children.delete(child)
  }
  return compared
}

/** Starts a server on the core of the node, which is idle meanwhile. Runtimes that count cores see one. */
async function start(peer: Peer, route: Asked): Promise<Started> {
  const place = mkdtempSync(join(folder, `${peer.command}-`))
  const port = await freeTcpPort()
  const [command = peer.command, ...rest] = [...onCore(0), peer.command, ...(await peer.prepare(route, place, port))]
  const child = spawn(command, rest, { cwd: place, stdio: 'ignore' })
  children.add(child)
  const origin = `http://127.0.0.1:${port}`
  const started = {
    ...peer,
    name: peer.command,
    origin,
    pid: child.pid as number,
    question: { ...peer.question(route), traffic },
    child,
  }
  await until(`${peer.command} answers`, () => responseOf(started, 0).catch(() => null), 60_000)
  const tookMs: number[] = []
  for (let i = 0; i < 5; i++) {
    const askedMs = performance.now()
    await responseOf(started, i)
    tookMs.push(performance.now() - askedMs)
  }
  // With all connections, most requests to a slow server would be unfinished at the end of a round, and not count.
  return { ...started, connections: Math.min(...tookMs) > slowMs ? 2 : undefined }
}

/**
 * Throws if a server contradicts the node. Flags with a percentage can differ for a user, because each server has its
 * own hash, but they must be on about as often.
 */
async function check(other: Started, ours: Competitor, route: Asked): Promise<void> {
  const flags = answered[route].filter((flag) => other.hasPrerequisites || !flag.environments.production.prerequisites)
  const rollouts = flags.filter(hasRollout).length
  // Enough users for 400 decisions by a percentage.
  const count = Math.max(20, Math.ceil(400 / rollouts))
  let surplus = 0
  for (let i = 0; i < count; i++) {
    const [given, wanted] = [other.valuesOf(await responseOf(other, i)), ours.valuesOf(await responseOf(ours, i))]
    if (given.size !== wanted.size)
      throw new Error(`${other.name} answers with ${given.size} flags, not ${wanted.size}`)
    for (const flag of flags) {
      const difference = Number(given.get(flag.key)) - Number(wanted.get(flag.key))
      if (hasRollout(flag)) surplus += difference
      else if (difference !== 0) throw new Error(`${other.name} gives user ${i} another value of ${flag.key}`)
    }
  }
  if (!(Math.abs(surplus) < 0.1 * count * rollouts)) throw new Error(`${other.name} rolls out to another share`)
}

async function responseOf({ origin, question }: Competitor, i: number): Promise<unknown> {
  const { method, headers, requests } = question
  const { path, body = null } = requests[i] ?? { path: '/' }
  const response = await fetch(origin + path, {
    method,
    headers: { 'content-type': 'application/json', ...headers },
    body,
  })
  if (!response.ok) throw new Error(`${origin}${path} is answered with ${response.status}: ${await response.text()}`)
  return response.json()
}

function isThere({ command }: Peer): boolean {
  const isThere = spawnSync('which', [command]).status === 0
  if (!isThere) console.log(`${command} is not on the PATH, and left out.`)
  return isThere
}

/** Some builds do not print their version. `--version-of` names it. */
function versionOf({ command, versionArgs }: Peer): string | undefined {
  const named = values['version-of'].find((one) => one.startsWith(`${command}=`))
  if (named) return named.slice(command.length + 1)
  const { stdout } = spawnSync(command, versionArgs, { encoding: 'utf8', timeout: 10_000 })
  return /\d+\.\d+\.\d+\S*/.exec(stdout)?.[0]
}
