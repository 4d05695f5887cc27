import { parseArgs } from 'node:util'
import { checkOut } from '../test/support/check-out.ts'
import { prepareProfiles, profile } from './shapes/profile.ts'
import { isBare, type Running, startServer } from './shapes/servers.ts'
import { type Server, type Shape, shapes } from './shapes/shapes.ts'
import { StreamReaders } from './shapes/stream-readers.ts'
import { pickUser, users } from './support/company.ts'
import type { CompanyNode } from './support/company-node.ts'
import { cpuUsOf, threadUsOf } from './support/process-stats.ts'
import { keep, machine, medians, percentile, tenth } from './support/report.ts'
import { encodeRequest, type Request, RequestSender } from './support/send-requests.ts'
import { createHeaders, distinctRequests } from './support/traffic.ts'

/**
 * Measures the processor time per request for the shapes of requests that production sends, with the flags of the
 * generated company and keys in force. All servers run on core 0, also those with two workers, and take turns.
 * `--compare REV` adds the nodes of that revision to the turns. `--profile N` prints where each
 * shape spends its time, with the N most expensive functions. It needs `perf`.
 * `node bench/shapes.ts [NAME...] [--rounds 31] [--turn-ms 150] [--compare REV] [--profile 20]`
 */

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: 'string', default: '31' },
    'turn-ms': { type: 'string', default: '150' },
    compare: { type: 'string' },
    profile: { type: 'string' },
  },
})
const [rounds, turnMs] = [Number(values.rounds), Number(values['turn-ms'])]
/** Processor time in which V8 optimizes the code that all shapes of a server share, and the code of one shape. */
const [serverWarmUpMs, warmUpMs] = [3_000, 500]
/** Code that runs once for each request needs this many of them, even if they take longer. */
const warmUpRequests = 10_000
const furtherWarmUpUsMax = 4e6
const profiledTurns = 8
const warm = new Set<Running>()
const otherRoot = values.compare === undefined ? undefined : checkOut(values.compare)
/** Two revisions with 1,000 streams for each shape would need more than 20,000 open files. */
const streamsCount = 500
// The certificate of the servers with TLS is that of the tests.
process.env.NODE_TLS_REJECT_UNAUTHORIZED = '0'
if (values.profile !== undefined) prepareProfiles()

const names = Object.keys(shapes).filter(
  (name) => positionals.length === 0 || positionals.some((one) => one === name || shapes[one]?.goal?.[1] === name),
)
const running = new Map<string, Promise<Running>>()
const serverOf = (server: Server = 'node', root?: string) =>
  running.getOrInsertComputed(`${server} ${root}`, () => startServer(server, root))
await Promise.all(names.map((name) => serverOf(shapes[name]?.server)))

const turns = new Map<string, Turn>()
for (const name of names) {
  console.error(`warming up: ${name}`)
  const shape = shapes[name] as Shape
  turns.set(name, await prepare(shape))
  if (otherRoot && !isBare(shape.server)) turns.set(`${name} ${values.compare}`, await prepare(shape, otherRoot))
}
console.error('measuring')
for (let round = 0; round < rounds; round++) for (const turn of turns.values()) turn.costs.push(await turn.measure())

const results = Object.fromEntries(names.map((name) => [name, resultOf(name)]))
console.table(results, ['us', 'mainUs', 'bytes', 'times', 'of', 'goal', ...(otherRoot ? ['ofRevision'] : [])])
console.log(`medians of ${rounds} rounds in turn, 64 connections, ${machine()}`)
if (values.profile !== undefined) for (const name of names) await printProfile(name, Number(values.profile))
else if (positionals.length === 0) keep('shapes', { rounds, turnMs, revision: values.compare, results })
const missed = Object.entries(results).filter(([, { times = 0, goal = 0 }]) => goal > 0 && times > goal)
if (missed.length > 0) console.log(`above the goal: ${missed.map(([name]) => name).join(', ')}`)
process.exit()

/** Microseconds per request, of all threads and of the main thread. */
interface Cost {
  readonly us: number
  readonly mainUs: number
}

interface Turn {
  readonly pid: number
  readonly threads: number
  /** Sends the same number of requests for each turn. */
  measure(turns?: number): Promise<Cost>
  readonly costs: Cost[]
  /** The mean size of the responses. */
  readonly bytes: number
}

/** Compares within each round, because the speed of a shared machine changes from minute to minute. */
function resultOf(name: string) {
  const { label, goal: [goal, of] = [] } = shapes[name] as Shape
  const { costs, threads, bytes } = turns.get(name) as Turn
  function ratioTo(otherName = ''): number | undefined {
    const ratios = turns.get(otherName)?.costs.map((other, round) => (costs[round] as Cost).us / other.us)
    return ratios && Math.round(100 * percentile(ratios, 50)) / 100
  }
  const [times, ofRevision] = [ratioTo(of), ratioTo(`${name} ${values.compare}`)]
  const { us, mainUs } = medians(costs)
  return { label, us: tenth(us), mainUs: tenth(mainUs), threads, bytes: Math.round(bytes), times, of, goal, ofRevision }
}

async function printProfile(name: string, functionsMax: number): Promise<void> {
  const { pid, measure } = turns.get(name) as Turn
  const { parts, functions } = await profile(pid, async () => (await measure(profiledTurns)).us)
  const sums = Object.entries(parts).map(([part, us]) => `${part} ${tenth(us)}`)
  console.log(`\n${name}, us per request: ${sums.join(', ')}`)
  for (const [called, us] of Object.entries(functions).slice(0, functionsMax))
    console.log(`${us.toFixed(2).padStart(7)} ${called.slice(0, 110)}`)
}

async function prepare(shape: Shape, root?: string): Promise<Turn> {
  const server = await serverOf(shape.server, root)
  const { pid, threads = 1 } = server
  const { sender, unit } = await loadOf(shape, server)
  async function measure(count: number): Promise<Cost> {
    const [before, mainBefore] = [cpuUsOf(pid), threadUsOf(pid)]
    await sender.send(count)
    return { us: (cpuUsOf(pid) - before) / count, mainUs: (threadUsOf(pid) - mainBefore) / count }
  }
  const bytes = await sender.send(Math.max(unit, users.length))
  let count = Math.max(unit, users.length)
  // Each thread optimizes its own code.
  const ms = (warm.has(server) ? warmUpMs : serverWarmUpMs) * threads
  warm.add(server)
  const endUs = cpuUsOf(pid) + ms * 1_000
  for (let sent = 0; cpuUsOf(pid) < endUs + (sent < warmUpRequests * threads ? furtherWarmUpUsMax : 0); sent += count)
    count = unit * Math.ceil((turnMs * 1_000) / (await measure(count)).us / unit)
  return { pid, threads, measure: (turns = 1) => measure(turns * count), costs: [], bytes }
}

/** Returns the clients of a shape. They send a multiple of `unit` requests. */
async function loadOf(shape: Shape, server: Running): Promise<{ sender: Pick<RequestSender, 'send'>; unit: number }> {
  const { request, namespace = 'shop', status = 200, reconnects } = shape
  if (typeof request === 'string') {
    const readers = new StreamReaders(server as CompanyNode, namespace, request)
    // A turn of reconnections must be long enough to contain its share of full garbage collections.
    return { sender: await readers.open(streamsCount), unit: streamsCount * (request === 'reconnection' ? 10 : 1) }
  }
  const drafts = Array.from({ length: distinctRequests }, (_, index) => request(pickUser(index), index))
  const requests = (await addHeaders(shape, drafts, server)).map(encodeRequest)
  const next = (index: number) => requests[index % requests.length] as Buffer
  return { sender: new RequestSender({ origin: server.url, next, status, reconnects }), unit: 1 }
}

/** Adds the traffic's headers and a key to each request. Also gives a bare server its response. */
async function addHeaders(
  { namespace = 'shop', traffic = 'service', keys = 1, key, status }: Shape,
  drafts: readonly Request[],
  own: Running,
): Promise<Request[]> {
  const node = own.makeKey ? own : await serverOf()
  const secrets = await Array.fromAsync({ length: keys }, () => node.makeKey?.(namespace, key))
  const requests = drafts.map((draft, index) => {
    const scripted = { 'content-type': 'application/json', 'x-api-key': String(secrets[index % keys]) }
    const headers = { ...createHeaders(traffic, index), ...(draft.method !== 'OPTIONS' && scripted), ...draft.headers }
    return { ...draft, headers }
  })
  const ask = ({ path, headers, body }: Request) =>
    fetch(node.url + path, { method: 'POST', headers, body: JSON.stringify(body) })
  const first = requests[0] as Request
  if (own !== node) await fetch(own.url + first.path, { method: 'PUT', body: await (await ask(first)).bytes() })
  if (status !== 304) return requests
  const polls: Request[] = []
  for (const one of requests) {
    const response = await ask(one)
    await response.bytes()
    polls.push({ ...one, headers: { ...one.headers, 'if-none-match': String(response.headers.get('etag')) } })
  }
  return polls
}
