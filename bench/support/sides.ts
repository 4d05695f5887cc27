import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { statsOf } from './process-stats.ts'
import { medians, percentile, tenth } from './report.ts'
import { type Load, load, onCore, type Question } from './wrk.ts'

/** A server in a comparison. */
export interface Side {
  readonly name: string
  readonly origin: string
  readonly pid: number
  /** Replaces the connections of the pace. */
  readonly connections?: number | undefined
}

/** The load settings for all servers in a comparison. */
export interface Pace {
  readonly rounds: number
  /** The duration of a round. */
  readonly seconds: number
  readonly connections: number
}

interface Round extends Load {
  /** Processor time of the server, in microseconds. */
  readonly cpuUsPerRequest: number
  /** Resident memory after the round. */
  readonly rssMb: number
}

/**
 * The medians of a server. `ofTheLimit` compares its requests for the same processor time with those of the first
 * server. `least` and `most` are the extremes over all rounds.
 */
export interface Summary {
  readonly side: string
  readonly requestsPerSecond: number
  readonly cpuUsPerRequest: number
  readonly p50Ms: number
  readonly p99Ms: number
  readonly rssMb: number
  readonly ofTheLimit: number
  readonly least: number
  readonly most: number
}

/** Sends requests as fast as the server answers. Throws if a request fails. */
async function measure(
  { origin, pid, connections: own }: Side,
  question: Question,
  { connections, seconds }: Omit<Pace, 'rounds'>,
): Promise<Round> {
  const before = statsOf(pid).cpuMs
  const loaded = await load(origin, question, own ?? connections, seconds)
  const { cpuMs, rssMb } = statsOf(pid)
  return { ...loaded, cpuUsPerRequest: ((cpuMs - before) * 1_000) / loaded.requests, rssMb }
}

/** Measures all servers in turn, the baseline first, so that other load on the machine affects each of them. */
export async function measureInTurn(
  sides: readonly (Side & { readonly question: Question })[],
  pace: Pace,
): Promise<readonly Summary[]> {
  const measured = sides.map((side) => ({ side, rounds: [] as Round[] }))
  for (const side of sides) await measure(side, side.question, { ...pace, seconds: Math.min(2, pace.seconds) })
  for (let round = 0; round < pace.rounds; round++) {
    for (const { side, rounds } of measured) rounds.push(await measure(side, side.question, pace))
  }
  const limit = measured[0]?.rounds ?? []
  return measured.map(({ side, rounds }) => summary(side, rounds, limit))
}

/** Summarizes the rounds of a server. The ratio uses processor time, which other processes affect least. */
function summary({ name }: Side, own: readonly Round[], limit: readonly Round[]): Summary {
  const { requestsPerSecond, cpuUsPerRequest, p50Ms, p99Ms, rssMb } = medians(own)
  const ratios = own.map((round, i) => (limit[i]?.cpuUsPerRequest ?? 0) / round.cpuUsPerRequest)
  const hundredth = (value: number) => Math.round(value * 100) / 100
  return {
    side: name,
    requestsPerSecond: Math.round(requestsPerSecond),
    cpuUsPerRequest: tenth(cpuUsPerRequest),
    p50Ms: tenth(p50Ms),
    p99Ms: tenth(p99Ms),
    rssMb: Math.round(rssMb),
    ofTheLimit: hundredth(percentile(ratios, 50)),
    least: hundredth(Math.min(...ratios)),
    most: hundredth(Math.max(...ratios)),
  }
}

/** Starts bare `node:http`, which the servers are compared with. */
export function startBare(): Promise<Side & { readonly child: ChildProcess }> {
  return startOnNodeCore('bare node:http', ['bare-server.ts'])
}

/** Starts a program of `bench/` on core 0. It must print its origin. */
export async function startOnNodeCore(
  name: string,
  [program = '', ...args]: readonly string[],
): Promise<Side & { readonly child: ChildProcess }> {
  const [command = process.execPath, ...rest] = [
    ...onCore(0),
    process.execPath,
    join(import.meta.dirname, '..', program),
    ...args,
  ]
  const child = spawn(command, rest, { stdio: ['ignore', 'pipe', 'inherit'] })
  const [origin] = (await once(createInterface({ input: child.stdout }), 'line')) as [string]
  return { name, origin, pid: child.pid as number, child }
}

/** Copies the node's response to the first request into the bare server. */
export async function tellBare(
  bare: Side,
  node: Side,
  { method, headers: own, requests: [first] }: Question,
): Promise<void> {
  if (!first) return
  const { path, body } = first
  const headers = { 'content-type': 'application/json', ...own }
  const response = await fetch(node.origin + path, { method, headers, body })
  if (response.status !== 200) throw new Error(`${path} is answered with ${response.status}: ${await response.text()}`)
  await fetch(bare.origin + path, { method: 'PUT', body: await response.arrayBuffer() })
}
