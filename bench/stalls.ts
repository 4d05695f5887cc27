import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { checkOut } from '../test/support/check-out.ts'
import { usualCompany } from '../test/support/usual-company.ts'
import { largeCompany } from './growth/company.ts'
import { startNode } from './support/node-alone.ts'
import { questions } from './support/questions.ts'
import { keep, loadBefore, machine, medians } from './support/report.ts'
import type { Steady } from './support/steady-load.ts'
import { load, onCore } from './support/wrk.ts'

/**
 * Measures evaluation latency at half of a node's capacity while administrative operations run. Each round starts a new
 * node, so that every operation is a first call. `--compare REV` alternates with that revision, at the same rate.
 * `node bench/stalls.ts [--rounds 3] [--compare REV]`
 */

const connections = 64
const undisturbedMs = 5_000
const { values } = parseArgs({ options: { rounds: { type: 'string', default: '3' }, compare: { type: 'string' } } })
const otherRoot = values.compare === undefined ? undefined : checkOut(values.compare)
const folder = mkdtempSync(join(tmpdir(), 'flags-stalls-'))
process.once('exit', () => rmSync(folder, { recursive: true, force: true }))

const { flags, segments } = usualCompany(largeCompany)
const file = JSON.stringify({ flags, segments })
const context = JSON.stringify({ context: { targetingKey: 'user-1' } })
const operations: Readonly<Record<string, (url: string) => Promise<void>>> = {
  None: () => delay(undisturbedMs),
  'Import of all flags': (url) => send(`${url}/import`, file),
  'Import of an unchanged file': (url) => send(`${url}/import`, file),
  '`GET /openapi.json`': (url) => send(`${url}/openapi.json`),
  '`GET /export`': (url) => send(`${url}/export`),
  '`GET /audit/export`': (url) => send(`${url}/audit/export`),
  'First OFREP request for all flags': (url) =>
    send(`${url}/ofrep/v1/evaluate/flags?namespace=team-0&environment=production`, context),
}

interface Stall extends Pick<Steady, 'p99Ms' | 'maxMs'> {
  /** The duration of the operation. */
  readonly tookMs: number
}
type Round = Record<string, Stall>

let rate = 0
const [own, others]: [Round[], Round[]] = [[], []]
for (let round = 0; round < Number(values.rounds); round++) {
  own.push(await measureRound())
  if (otherRoot) others.push(await measureRound(otherRoot))
}
const results = summarize('this checkout', own)
const ofRevision = values.compare && summarize(values.compare, others)
console.log(`${rate} evaluations per second, ${machine()}, load before ${loadBefore}`)
keep('stalls', { rate, rounds: own.length, company: largeCompany, results, revision: values.compare, ofRevision })
process.exit()

async function measureRound(root?: string): Promise<Round> {
  const { child, url, end } = await startNode({ root, dataDir: mkdtempSync(join(folder, 'node-')) })
  process.once('exit', () => child.kill('SIGKILL'))
  const saturate = () => load(url, questions.single, connections, 3)
  // The first run warms the node up.
  await saturate()
  rate ||= Math.round((await saturate()).requestsPerSecond / 2)
  const round: Round = {}
  for (const [name, operate] of Object.entries(operations)) round[name] = await measureDuring(url, operate)
  await end('SIGKILL')
  return round
}

async function measureDuring(url: string, operate: (url: string) => Promise<void>): Promise<Stall> {
  const program = join(import.meta.dirname, 'support/steady-load.ts')
  const options = ['--rate', rate, '--connections', connections].map(String)
  const [command = process.execPath, ...rest] = [...onCore(1), process.execPath, program, url, 'single', ...options]
  const generator = spawn(command, rest, { stdio: ['ignore', 'pipe', 'inherit', 'ipc'] })
  const result = json(generator.stdout as NodeJS.ReadableStream) as Promise<Steady>
  // The result rejects if the generator fails during its warm-up.
  await Promise.race([new Promise((resolve) => generator.once('message', resolve)), result])
  const startedMs = performance.now()
  await operate(url)
  const tookMs = Math.round(performance.now() - startedMs)
  generator.disconnect()
  const { p99Ms, maxMs } = await result
  return { p99Ms, maxMs, tookMs }
}

async function send(url: string, body?: string): Promise<void> {
  const response = await fetch(
    url,
    body ? { method: 'POST', headers: { 'content-type': 'application/json' }, body } : {},
  )
  if (!response.ok) throw new Error(`${url} returned ${await response.text()}`)
  await response.body?.pipeTo(new WritableStream())
}

/** Prints and returns the medians of the rounds. */
function summarize(title: string, rounds: readonly Round[]): Round {
  const rows = Object.keys(operations).map((name) => [name, medians(rounds.map((round) => round[name] as Stall))])
  const summary = Object.fromEntries(rows)
  console.log(title)
  console.table(summary)
  return summary
}
