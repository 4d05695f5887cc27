import { spawn } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'

/**
 * Repeats the tests with different seeds to find flaky ones: `npm run test:repeat`, or `-- --times 3 test/mesh` for
 * some of them. Prints the seeds, each failure and how often each test failed. Exits with 1 after a failure.
 */
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { times: { type: 'string', default: '10' } },
})
const times = Number(values.times)
if (!Number.isInteger(times) || times < 1) {
  console.error('npm run test:repeat -- [--times 10] [FILE ...]')
  process.exit(2)
}

interface Report {
  readonly numPassedTests: number
  readonly testResults: readonly {
    readonly name: string
    readonly message: string
    readonly assertionResults: readonly {
      readonly fullName: string
      readonly status: string
      readonly failureMessages?: readonly string[]
    }[]
  }[]
}

// Ending this script also ends the tests that it runs.
const ended = new AbortController()
process.once('SIGTERM', () => ended.abort())

const root = join(import.meta.dirname, '..')
const failures = new Map<string, number>()
for (let time = 1; time <= times; time++) {
  const startedMs = performance.now()
  const seed = randomInt(2 ** 31)
  const report = await runTests(seed)
  const failed = report.testResults.flatMap(({ name, message, assertionResults }) => {
    const wrong = assertionResults.filter(({ status }) => status === 'failed')
    if (wrong.length === 0 && message !== '' && assertionResults.length === 0) return [{ test: name, why: message }]
    return wrong.map(({ fullName, failureMessages = [] }) => ({
      test: `${name}: ${fullName}`,
      why: failureMessages.join('\n'),
    }))
  })
  const seconds = Math.round((performance.now() - startedMs) / 1_000)
  console.log(
    `run ${time} of ${times}: ${report.numPassedTests} passed, ${failed.length} failed, ${seconds} s, FUZZ_SEED=${seed}`,
  )
  for (const { test, why } of failed) {
    failures.set(test, (failures.get(test) ?? 0) + 1)
    console.log(`  ${test}\n${why.replaceAll(/^/gm, '    ')}`)
  }
}
for (const [test, count] of failures) console.log(`${count} of ${times}  ${test}`)
process.exit(failures.size === 0 ? 0 : 1)

async function runTests(seed: number): Promise<Report> {
  const directory = mkdtempSync(join(tmpdir(), 'flags-repeat-'))
  const file = join(directory, 'report.json')
  const vitest = join(root, 'node_modules/vitest/vitest.mjs')
  const options = ['run', '--project', 'unit', '--project', 'nodes', '--reporter=json', `--outputFile.json=${file}`]
  try {
    const child = spawn(process.execPath, [vitest, ...options, ...positionals], {
      cwd: root,
      env: { ...process.env, FLAGS_ALL_TESTS: '1', FUZZ_SEED: String(seed) },
      stdio: 'ignore',
      signal: ended.signal,
    })
    await once(child, 'close')
    return JSON.parse(readFileSync(file, 'utf8')) as Report
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}
