import { type ChildProcess, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { ask, convergence } from '../../support/cluster/api.ts'
import { type NodeProcess, spawnMain, whenReady } from '../../support/cluster/launch.ts'
import { until, untilTrue } from '../../support/cluster/until.ts'

/**
 * `follow-mesh.ts HOST PROGRAMS`: tests providers that evaluate in process, with a mesh of three nodes. HOST resolves
 * to 127.0.0.1, 127.0.0.2 and 127.0.0.3. Each line of the file PROGRAMS has a name, the poll interval in milliseconds,
 * the protocol and a command, which prints the values of the flag `color` when they change. It gets an API key for
 * production in FLAGS_API_KEY.
 */
const [host = '', programsFile = ''] = process.argv.slice(2)
const ports = { flagd: 8015, goff: 8080 }
const adminKey = randomUUID()

/** Milliseconds until a provider has a change, after its next poll. */
const followedMs = 1_000
/** The same after the loss of its node. The providers of flagd wait before they retry. */
const recoveredMs = 30_000

interface Program {
  readonly name: string
  readonly pollMs: number
  readonly child: ChildProcess
  /** The printed values, with the time of each. */
  readonly values: { readonly text: string; readonly atMs: number }[]
}

const directory = mkdtempSync(join(tmpdir(), 'flags-providers-'))
const children: ChildProcess[] = []
process.once('exit', () => {
  for (const child of children) child.kill('SIGKILL')
  rmSync(directory, { recursive: true, force: true })
})

function startNode(number: number): Promise<NodeProcess> {
  const listening = ['--host', `127.0.0.${number}`, '--port', `${ports.goff}`, '--flagd-port', `${ports.flagd}`]
  const joining = ['--multicast', 'off', ...(number > 1 ? ['--seeds', '127.0.0.1:7946'] : [])]
  const child = spawnMain([...listening, ...joining, '--data-dir', join(directory, `${number}`)], {
    env: { FLAGS_ADMIN_KEY: adminKey },
  })
  children.push(child)
  return whenReady(child)
}

function startProgram(line: string): Program {
  const [name = '', pollMs = '', protocol = '', command = ''] = line.split('\t')
  const port = protocol === 'goff' ? ports.goff : ports.flagd
  const child = spawn('bash', ['-c', `exec ${command} ${protocol} ${host} ${port}`], {
    env: { ...process.env, FLAGS_API_KEY: apiKey },
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  children.push(child)
  const program: Program = { name, pollMs: Number(pollMs), child, values: [] }
  createInterface({ input: child.stdout as NonNullable<typeof child.stdout> }).on('line', (text) => {
    program.values.push({ text, atMs: performance.now() })
  })
  return program
}

/** Serves `pro` to users with this plan, and waits until all programs print it. Returns a text with their delays. */
async function follow(node: NodeProcess, pro: string, allowedMs: number): Promise<string> {
  const rules = [{ if: { attribute: 'plan', op: 'in', values: ['pro'] }, serve: { variation: pro } }]
  const changed = await ask(node, 'PATCH', '/flags/color?environment=production', { rules }, adminKey)
  if (changed?.status !== 200) throw new Error(`the change returned ${JSON.stringify(changed)}`)
  const startMs = performance.now()
  const delays = programs.map(async ({ name, pollMs, values }) => {
    const last = () => values.at(-1)
    await untilTrue(`${name} evaluates "${pro} gray"`, () => last()?.text === `${pro} gray`, pollMs + allowedMs)
    return `${name} ${Math.round((last()?.atMs ?? 0) - startMs)} ms`
  })
  return (await Promise.all(delays)).join(', ')
}

const first = await startNode(1)
const variations = { gray: 'gray', red: 'red', green: 'green', blue: 'blue' }
const color = { key: 'color', type: 'string', variations, fallthrough: { variation: 'gray' } }
await ask(first, 'POST', '/flags', { ...color, environments: { production: { enabled: true } } }, adminKey)
const wanted = { name: 'providers', role: 'evaluate', environments: ['production'] }
const apiKey = String((await ask(first, 'POST', '/keys', wanted, adminKey))?.body.secret)
const programs = readFileSync(programsFile, 'utf8').trim().split('\n').map(startProgram)
// All programs connect to the first node, because the others do not run yet.
console.log(`Connected: ${await follow(first, 'red', 90_000)}`)
const others = await Promise.all([startNode(2), startNode(3)])
await convergence([first, ...others], adminKey)
console.log(`A change at another node: ${await follow(others[0], 'green', followedMs)}`)
await until('the providers of GO Feature Flag report evaluations', async () => {
  const usage = await ask(others[1], 'GET', '/flags/color/usage', undefined, adminKey)
  return JSON.stringify(usage?.body).includes('"red"') ? true : null
})
await first.end('SIGKILL')
console.log(`A change after the loss of their node: ${await follow(others[1], 'blue', recoveredMs)}`)
for (const { name, values } of programs)
  if (values.some(({ text }) => text.includes('none'))) throw new Error(`${name} lost the flag in between`)
process.exit(0)
