import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { parseArgs, promisify } from 'node:util'
import { startNode } from './support/node-alone.ts'
import { questions, type Route, routes } from './support/questions.ts'
import { keep, machine, medians, percentile } from './support/report.ts'
import { startBare, tellBare } from './support/sides.ts'
import type { Steady } from './support/steady-load.ts'
import { generator, load, onCore } from './support/wrk.ts'

/**
 * Measures the latency of each way to evaluate at half of the node's capacity. First the node answers as many requests
 * as it can for two seconds. Then requests arrive at half of that rate, independent of the responses. Bare `node:http`
 * gets the same rate in turn, which shows the part of the machine and of Node.js. The results are medians of the
 * rounds.
 * `node bench/half-load.ts [get single native bulk5 bulk350] [--rounds 5] [--seconds 3]`
 */

const connections = 64

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { rounds: { type: 'string', default: '5' }, seconds: { type: 'string', default: '3' } },
})
const asked = routes.filter((route) => positionals.length === 0 || positionals.includes(route))
const { child, url, pid } = await startNode()
process.once('exit', () => child.kill('SIGKILL'))
const bare = await startBare()
process.once('exit', () => bare.child.kill('SIGKILL'))

const results: Partial<Record<Route, object>> = {}
for (const route of asked) {
  await tellBare(bare, { name: 'node', origin: url, pid }, questions[route])
  await load(url, questions[route], connections, 2)
  const mosts: number[] = []
  const ofNode: Steady[] = []
  const ofBare: Steady[] = []
  for (let round = 0; round < Number(values.rounds); round++) {
    // Measured again in each round, because a busy machine has less capacity.
    const most = Math.round((await load(url, questions[route], connections, 2)).requestsPerSecond)
    mosts.push(most)
    ofNode.push(await askSteadily(url, route, most / 2))
    ofBare.push(await askSteadily(bare.origin, route, most / 2))
  }
  const { p50Ms, p99Ms, p999Ms } = medians(ofNode)
  const bareP99Ms = medians(ofBare).p99Ms
  results[route] = { most: percentile(mosts, 50), p50Ms, p99Ms, p999Ms, bareP99Ms }
}
console.table(results)
console.log(`ms at half of the most requests a second that ${generator} got answered, ${machine()}`)
if (asked.length === routes.length) keep('half-load', { connections, rounds: Number(values.rounds), results })
process.exit()

async function askSteadily(origin: string, route: Route, rate: number): Promise<Steady> {
  const file = join(import.meta.dirname, 'support/steady-load.ts')
  const options = ['--rate', rate, '--seconds', values.seconds, '--connections', connections].map(String)
  const [command = process.execPath, ...rest] = [...onCore(1), process.execPath, file, origin, route, ...options]
  const { stdout } = await promisify(execFile)(command, rest)
  return JSON.parse(stdout) as Steady
}
