import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'

/**
 * Runs the benchmarks one after another, each in its own process: `npm run bench`, or `npm run bench -- http idle` for
 * some. Each prints its results, writes them to `bench/results/NAME.json`, and exits with 1 if it missed its goal.
 * `--compare REV` adds another git revision to the benchmarks that support it.
 */
const all = [
  'evaluation',
  'http',
  'shapes',
  'half-load',
  'new-connections',
  'writes',
  'start',
  'artifacts',
  'cluster-start',
  'access',
  'counting',
  'propagation',
  'first-write',
  'idle',
  'usage',
  'cold-node',
  'heal',
  'membership',
  'crowd',
  'revocation',
  'statistics',
  'client',
  'client-size',
  'streams',
  'failover',
  'unleash',
  'peers',
  'growth',
] as const
/** Benchmarks that support `--compare`. */
const comparing = ['shapes', 'new-connections']

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { compare: { type: 'string' }, help: { type: 'boolean' } },
})
const { compare, help } = values
if (help) {
  console.log(`npm run bench -- [NAME...] [--compare REV]\nRuns these benchmarks, by default: ${all.join(', ')}.`)
  process.exit(0)
}
const wanted = positionals.length > 0 ? positionals : compare === undefined ? all : comparing
const unknown = wanted.filter((name) => !existsSync(join(import.meta.dirname, `${name}.ts`)))
if (unknown.length > 0) {
  console.error(`There is no benchmark ${unknown.join(', ')}; there are ${all.join(', ')}.`)
  process.exit(2)
}

const unable = compare === undefined ? [] : wanted.filter((name) => !comparing.includes(name))
if (unable.length > 0) {
  console.error(`${unable.join(', ')} cannot compare revisions; ${comparing.join(', ')} can.`)
  process.exit(2)
}

const rows: string[] = []
for (const name of wanted) {
  console.log(`\n== ${name}`)
  const startedMs = performance.now()
  const options = compare === undefined ? [] : ['--compare', compare]
  const child = spawn(process.execPath, [join(import.meta.dirname, `${name}.ts`), ...options], { stdio: 'inherit' })
  const [code] = await once(child, 'exit')
  const seconds = Math.round((performance.now() - startedMs) / 1_000)
  rows.push(
    `${name.padEnd(15)} ${String(seconds).padStart(4)} s  ${code === 0 ? 'goal met' : 'goal missed, or failed'}`,
  )
}
console.log(`\n${rows.join('\n')}`)
process.exit(rows.every((row) => row.endsWith('goal met')) ? 0 : 1)
