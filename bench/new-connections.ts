import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { connect } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { checkOut } from '../test/support/check-out.ts'
import { startNode } from './support/node-alone.ts'
import { questions } from './support/questions.ts'
import { keep, machine, spread } from './support/report.ts'
import { generator, load } from './support/wrk.ts'

/**
 * Measures how long a new client waits for its first response while 64 others evaluate all of 350 flags as fast as the
 * node answers. 64 connections open concurrently and request one flag each. The time counts from the attempt to connect
 * until the response begins. `node bench/new-connections.ts [--rounds 5] [--compare REV]`
 */

const connections = 64
const goalP99Ms = 100

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '5' }, compare: { type: 'string' } } })
const rounds = Number(values.rounds)

const children: ChildProcess[] = []
process.once('exit', () => {
  for (const child of children) child.kill('SIGKILL')
})

const sides = [{ name: 'this', waited: [] as number[], url: await start() }]
if (values.compare !== undefined) {
  sides.push({ name: values.compare, waited: [], url: await start(checkOut(values.compare)) })
}
for (let round = 0; round < rounds; round++) {
  for (const { url, waited } of sides) {
    const loaded = load(url, questions.bulk350, connections, 3)
    await delay(1_500)
    waited.push(...(await Promise.all(Array.from({ length: connections }, () => firstResponseMs(new URL(url))))))
    await loaded
  }
}
const results = Object.fromEntries(sides.map(({ name, waited }) => [name, spread(waited)]))
console.table(results)
console.log(
  `ms until the first answer, ${rounds} times ${connections} connections at once, load by ${generator}, ${machine()}`,
)
keep('new-connections', { rounds, connections, goalP99Ms, results })
process.exit((results.this?.p99 ?? 0) <= goalP99Ms ? 0 : 1)

async function start(root?: string): Promise<string> {
  const { child, url } = await startNode({ root })
  children.push(child)
  return url
}

async function firstResponseMs({ hostname, port }: URL): Promise<number> {
  const startedMs = performance.now()
  const socket = connect(Number(port), hostname)
  socket.write('GET /flags/flag-500/evaluate?user_id=new HTTP/1.1\r\nHost: bench\r\n\r\n')
  await once(socket, 'data')
  socket.destroy()
  return performance.now() - startedMs
}
