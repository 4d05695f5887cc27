import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { freeTcpPort } from '../scripts/cluster/free-ports.ts'
import { until } from '../test/support/cluster/until.ts'
import { flagd } from './peers/flagd.ts'
import { byOfrep } from './peers/ofrep.ts'
import { type Asked, answered, type Peer, type Subject } from './peers/peer.ts'
import { relayProxy } from './peers/relay-proxy.ts'
import { unleashEdge } from './peers/unleash-edge.ts'
import { startFixed } from './support/fixed-responses.ts'
import { startNode } from './support/node-alone.ts'
import { decidedByRule, questionOf, subjects, subjectsBy } from './support/questions.ts'
import { machine, publish } from './support/report.ts'
import { measureInTurn, type Side, type Summary, startBare, tellBare } from './support/sides.ts'
import { generator, onCore, type Question } from './support/wrk.ts'

/**
 * Compares a node with other feature-flag servers on the PATH: the same flags and the same requests, each server alone
 * on one core, in turn. Servers that send fixed bytes show the limit of the network. Prints how the work of each server
 * differs. `node bench/peers.ts [single bulk5 bulk350] [--rounds 3] [--seconds 3] [--connections 64] [--version-of
 * unleash-edge=20.1.0]`
 */

/** Minimum requests for the same processor time, as a multiple of the best peer's. */
const goals: Readonly<Record<Asked, number>> = { single: 3.5, bulk5: 3, bulk350: 8 }

/** A server with its request format and the parser of its responses. */
interface Competitor extends Side, Pick<Peer, 'valuesOf'> {
  readonly question: (subjects: readonly Subject[]) => Question
}

/** The results of the servers for subjects that match a rule, and for subjects that only a rollout decides. */
type Compared = Readonly<Record<keyof typeof subjectsBy, readonly Summary[]>>

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '3' },
    connections: { type: 'string', default: '64' },
    'version-of': { type: 'string', multiple: true, default: [] },
  },
})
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
  console.log('No other server is on the PATH: there is nothing to compare with.')
  process.exit()
}
const about = peers.map((peer) => ({ name: peer.command, version: versionOf(peer), unequal: peer.unequal }))
for (const { name, version, unequal } of about)
  console.log(`${name}, ${version ?? 'unknown version'}. Not equal: ${unequal}.`)

const [bare, node] = [await startBare(), await startNode()]
children.add(bare.child).add(node.child)
const ours: Side = { name: 'a node', origin: node.url, pid: node.pid }
const results: Partial<Record<Asked, Compared>> = {}
const missed: string[] = []
for (const route of routes) {
  results[route] = await compare(route)
  for (const [decidedBy, rows] of Object.entries(results[route])) {
    const costOf = (name: string) => rows.find(({ side }) => side === name)?.cpuUsPerRequest ?? Number.NaN
    const times = Math.min(...peers.map(({ command }) => costOf(command))) / costOf('a node')
    console.log(
      `\n${route}, subjects decided by a ${decidedBy}: ${times.toFixed(2)} times the requests of the best other`,
    )
    console.table(rows)
    if (times < goals[route]) missed.push(`${route} by ${decidedBy}`)
  }
}
if (routes.length === Object.keys(answered).length) {
  publish('peers', { ...pace, generator, goals, peers: about, routes: results })
}
console.log(
  `medians of ${pace.rounds} rounds of ${pace.seconds} s in turn, ${pace.connections} connections, ${machine()}`,
)
process.exit(missed.length === 0 ? 0 : 1)

/** Measures servers with fixed bytes, this node and the others. */
async function compare(route: Asked): Promise<Compared> {
  const node: Competitor = {
    ...ours,
    question: (subjects) => questionOf(route, subjects),
    valuesOf: byOfrep.valuesOf,
  }
  const question = node.question(subjects)
  await tellBare(bare, node, question)
  const fixed = await startFixed(mkdtempSync(join(folder, 'fixed-')), await bytesOf(node.origin, question), question)
  for (const { child } of fixed) children.add(child)
  const others = await Promise.all(peers.map((peer) => start(peer, route)))
  for (const competitor of [node, ...others]) await check(competitor, answered[route])
  const measure = (of: readonly Subject[]) =>
    measureInTurn(
      [
        ...[bare, ...fixed].map((side) => ({ ...side, question: node.question(of) })),
        ...[node, ...others].map((side) => ({ ...side, question: side.question(of) })),
      ],
      pace,
    )
  const compared = { rule: await measure(subjectsBy.rule), rollout: await measure(subjectsBy.rollout) }
  for (const { child } of [...fixed, ...others]) {
    child.kill('SIGKILL')
    children.delete(child)
  }
  return compared
}

async function bytesOf(origin: string, { method, requests: [first] }: Question): Promise<Buffer> {
  const headers = { 'content-type': 'application/json' }
  const response = await fetch(`${origin}${first?.path}`, { method, headers, body: first?.body ?? null })
  return Buffer.from(await response.arrayBuffer())
}

/** Starts a server on the core of the node, which is idle meanwhile. Runtimes that count cores see one. */
async function start(peer: Peer, route: Asked): Promise<Competitor & { readonly child: ChildProcess }> {
  const place = mkdtempSync(join(folder, `${peer.command}-`))
  const port = await freeTcpPort()
  const [command = peer.command, ...rest] = [...onCore(0), peer.command, ...(await peer.prepare(route, place, port))]
  const child = spawn(command, rest, { cwd: place, stdio: 'ignore' })
  children.add(child)
  const origin = `http://127.0.0.1:${port}`
  const question = (of: readonly Subject[]) => peer.question(route, of)
  await until(`${peer.command} answers`, () => responseOf(origin, question(subjects), 0).catch(() => null), 60_000)
  return { name: peer.command, origin, pid: child.pid as number, question, valuesOf: peer.valuesOf, child }
}

/**
 * Throws if a server's response contradicts the flags. Subjects that match a rule must get its value, and about half of
 * the others `on`.
 */
async function check({ name, origin, question, valuesOf }: Competitor, count: number): Promise<void> {
  const byLot: unknown[] = []
  for (const [i, subject] of subjects.slice(0, 200).entries()) {
    const given = valuesOf(await responseOf(origin, question(subjects), i))
    if (given.length !== count) throw new Error(`${name} answers with ${given.length} flags and not ${count}`)
    const decided = decidedByRule(subject)
    if (decided === null) byLot.push(...given)
    else if (given.some((value) => value !== decided)) throw new Error(`${name} gives subject ${i} another value`)
  }
  const share = byLot.filter((value) => value === true).length / byLot.length
  if (share < 0.35 || share > 0.65) throw new Error(`${name} rolls out to ${share} of the subjects and not to half`)
}

async function responseOf(origin: string, { method, headers, requests }: Question, i: number): Promise<unknown> {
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
