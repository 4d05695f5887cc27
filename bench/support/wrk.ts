import { execFile, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import autocannon from 'autocannon'
import { encodeRequest } from './send-requests.ts'
import { createHeaders, distinctRequests, type Traffic } from './traffic.ts'

/** The requests of a load generator. */
export interface Question {
  readonly method: 'GET' | 'POST'
  /** In addition to the content type. */
  readonly headers?: Readonly<Record<string, string>>
  /** Default: `generator`. */
  readonly traffic?: Traffic
  /** Sent in turn, so that consecutive responses differ. */
  readonly requests: readonly { readonly path: string; readonly body?: string }[]
}

export interface Load {
  readonly requests: number
  readonly requestsPerSecond: number
  readonly p50Ms: number
  readonly p99Ms: number
}

const contentType = { 'content-type': 'application/json' }

/** Returns a command that runs its remaining arguments on one core, or nothing if the system does not support that. */
export function onCore(core: number): readonly string[] {
  return has('taskset', '--version') ? ['taskset', '-c', String(core)] : []
}

export const generator = has('wrk', '--version') ? 'wrk' : 'autocannon'

/** Sends requests as fast as the server answers. Throws if a request fails or its status is 400 or above. */
export function load(origin: string, question: Question, connections: number, seconds: number): Promise<Load> {
  return (generator === 'wrk' ? byWrk : byAutocannon)(origin, question, connections, seconds)
}

async function byWrk(origin: string, question: Question, connections: number, seconds: number): Promise<Load> {
  const folder = mkdtempSync(join(tmpdir(), 'flags-wrk-'))
  try {
    const script = join(folder, 'question.lua')
    writeFileSync(script, createScript(origin, question))
    const [command = 'wrk', ...rest] = [...onCore(1), 'wrk']
    const flags = ['-t1', '--timeout', '10s', `-c${connections}`, `-d${seconds}s`, '-s', script, origin]
    const { stdout } = await promisify(execFile)(command, [...rest, ...flags])
    const { errors, ...result } = JSON.parse(stdout.split('\n').at(-2) as string) as Load & { errors: number }
    if (errors > 0) throw new Error(`${errors} requests to ${origin} failed`)
    return result
  } finally {
    rmSync(folder, { recursive: true })
  }
}

function listRequests({ method, headers, traffic = 'generator', requests }: Question) {
  return Array.from({ length: traffic === 'generator' ? requests.length : distinctRequests }, (_, index) => ({
    method,
    headers: { ...createHeaders(traffic, index), ...contentType, ...headers },
    ...(requests[index % requests.length] as Question['requests'][number]),
  }))
}

/** Returns a script for wrk that sends the requests in turn, and prints the result as a line of JSON. */
function createScript(origin: string, question: Question): string {
  const { host } = new URL(origin)
  const encoded = listRequests(question).map((one) => encodeRequest({ ...one, headers: { host, ...one.headers } }))
  return `
local made, at = { ${encoded.map((bytes) => JSON.stringify(String(bytes)))} }, 0
function request()
  at = at % #made + 1
  return made[at]
end
function done(summary, latency)
  local errors = summary.errors.connect + summary.errors.read + summary.errors.write + summary.errors.status + summary.errors.timeout
  print(string.format('{"requests":%d,"requestsPerSecond":%.1f,"p50Ms":%.3f,"p99Ms":%.3f,"errors":%d}', summary.requests,
    summary.requests / summary.duration * 1e6, latency:percentile(50) / 1e3, latency:percentile(99) / 1e3, errors))
end
`
}

async function byAutocannon(url: string, question: Question, connections: number, seconds: number): Promise<Load> {
  const result = await autocannon({ url, connections, duration: seconds, requests: listRequests(question) })
  const errors = result.errors + result['4xx'] + result['5xx']
  if (errors > 0) throw new Error(`${errors} requests to ${url} failed`)
  const { p50: p50Ms, p99: p99Ms } = result.latency
  return { requests: result.requests.total, requestsPerSecond: result.requests.average, p50Ms, p99Ms }
}

function has(command: string, ...args: string[]): boolean {
  return spawnSync(command, args, { stdio: 'ignore' }).error === undefined
}
