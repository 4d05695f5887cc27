import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { ask } from '../../test/support/cluster/api.ts'
import { spawnMain, whenReady } from '../../test/support/cluster/launch.ts'
import { percentile, publish, tenth } from '../support/report.ts'

/*
 * Compares the clients for other languages with other SDKs, in turns, for a flag with two rules and a percentage. All
 * except GrowthBook get the flag from a node, and count their evaluations. run.sh installs them in the folder of the
 * first argument.
 */
const folder = process.argv[2] as string
const rounds = 15
const adminKey = 'an-admin-key-for-the-benchmark-only'

const serve = { variation: 'on' }
const isIn = (attribute: string, ...values: string[]) => ({ attribute, op: 'in', values })
const rules = [
  { if: { all: [isIn('country', 'DE', 'AT', 'CH'), isIn('plan', 'pro')] }, serve },
  { if: { attribute: 'email', op: 'endsWith', values: ['@example.org'] }, serve },
]
/** A tenth of the users match the first rule, and none the second. */
const users = Array.from({ length: 1_000 }, (_, index) => ({
  id: `user-${index}`,
  country: ['DE', 'US', 'FR', 'JP', 'BR'][index % 5],
  plan: index % 2 === 0 ? 'pro' : 'free',
  email: `user-${index}@example.com`,
}))
const expectedOn = users.length * (0.1 + 0.9 * 0.25)

const place = ['--host', '127.0.0.1', '--port', '0', '--mesh-port', '0', '--multicast', 'off', '--data-dir', ':memory:']
const node = await whenReady(spawnMain(place, { env: { FLAGS_ADMIN_KEY: adminKey } }))
try {
  const keys: Record<string, unknown> = {}
  for (const algorithm of ['flags', 'launchdarkly', 'unleash']) {
    const send = (method: string, path: string, body: object) => ask(node, method, path, body, adminKey)
    await send('PUT', `/default-algorithms/${algorithm}`, { algorithm })
    await send('PUT', `/flags/checkout?namespace=${algorithm}`, { rules, rolloutPercentage: 25 })
    const key = { name: algorithm, role: 'evaluate', namespaces: [algorithm] }
    keys[algorithm] = (await send('POST', '/keys', key))?.body.secret
  }
  const args = [node.url, JSON.stringify(keys), JSON.stringify(users), String(rounds)]
  const python = await measure(join(folder, 'venv/bin/python'), [join(import.meta.dirname, 'compare.py'), ...args])
  const go = await measure(join(folder, 'compare'), args)
  const task = JSON.stringify({ url: node.url, keys, users, expectedOn: Math.round(expectedOn) })
  const [java, javaTwoThreads] = [await measureJava(task, 1), await measureJava(task, 2)]
  publish('languages', { unit: 'nanoseconds', rounds, python, go, java, javaTwoThreads })
} finally {
  await node.end('SIGTERM')
}

async function measure(program: string, args: readonly string[]) {
  const env = { PYTHONPATH: join(import.meta.dirname, '../../clients/python/src') }
  const { stdout } = await promisify(execFile)(program, args, { env })
  const results = Object.entries(JSON.parse(stdout) as Record<string, { on: number; ns: number[] }>)
  for (const [name, { on }] of results)
    if (Math.abs(on - expectedOn) > 60) throw new Error(`${name} has other rules: it returns true for ${on} users.`)
  return summarize(results.map(([name, { ns }]) => [name, ns]))
}

async function measureJava(task: string, threads: number) {
  const file = join(folder, 'jmh.json')
  const options = `-bm avgt -tu ns -f 1 -wi 5 -w 1s -i ${rounds} -r 300ms -t ${threads} -foe true -rf json -rff`
  const args = [`@${folder}/java-options`, 'org.openjdk.jmh.Main', ...options.split(' '), file]
  await promisify(execFile)('java', args, { env: { ...process.env, TASK: task } })
  const results: { params: { sdk: string }; primaryMetric: { rawData: number[][] } }[] = JSON.parse(
    readFileSync(file, 'utf8'),
  )
  return summarize(results.map(({ params, primaryMetric }) => [params.sdk, primaryMetric.rawData.flat()]))
}

function summarize(results: readonly (readonly [name: string, ns: number[]])[]) {
  const ns = Object.fromEntries(results.map(([name, times]) => [name, Math.round(percentile(times, 50))]))
  const { flags = Number.NaN, ...others } = ns
  return { ns, ratio: tenth(Math.min(...Object.values(others)) / flags) }
}
