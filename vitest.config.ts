import { randomInt } from 'node:crypto'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config'
import { heavyReporter } from './scripts/ci/heavy-reporter.ts'
import { resultsReporter } from './scripts/ci/results-reporter.ts'
import { nodeEnv } from './scripts/runtime.ts'

/* The path of a file decides which project runs it. test/README.md describes the folders. */

const root = import.meta.dirname
const minute = 60_000
const netnsTests = 'test/e2e/netns/*.test.ts'
const oneServerTests = 'test/e2e/one-server/*.test.ts'
const slowTests = 'test/**/*.slow.test.ts'
const nodesTests = [slowTests, 'test/e2e/*.test.ts', oneServerTests]

function findTests(pattern: RegExp, include: string[], exclude: string[] = []): string[] {
  return globSync(include, { cwd: root, exclude }).filter((path) =>
    pattern.test(readFileSync(join(root, path), 'utf8')),
  )
}

/** The tests whose number of inputs or duration a variable sets. */
const generatedTests = findTests(/inputCount\(|env\.FLAGS_PRODUCT_MINUTES/, ['test/**/*.test.ts'], ['test/e2e/**'])

/** A plain `.ci/run` skips the slow tests tagged `heavy`. It does not even load such files, which can start nodes. */
const isShortCi = Boolean(process.env.CI_SHORT)
const heavyFiles = isShortCi ? findTests(/@module-tag heavy/, nodesTests) : []

/** By default, `npm test` skips the tests tagged `heavy` and draws a tenth of the random inputs. */
const isFullRun = Boolean(process.env.FLAGS_ALL_TESTS)
const unitInputs = process.env.FLAGS_FUZZ_RUNS ?? (isFullRun ? '100' : '10')
const heavy = { name: 'heavy', description: 'Takes much longer than others of its kind, so short runs skip it.' }

/** The timeout of unit tests is enough for 100 inputs of a property. */
const inputFactor = Math.min(100, Math.ceil(Number(unitInputs) / 100))

/** With the default sizes, a worker spends an eighth of its CPU time on garbage collection. */
const heapSizes = ['--min-semi-space-size=32', '--initial-old-space-size=512']

type Options = NonNullable<TestProjectInlineConfiguration['test']>

const shared: Options = {
  // Lets processes that tests start use the compile cache.
  env: { ...nodeEnv(root), FUZZ_SEED: process.env.FUZZ_SEED ?? '1' },
  tags: [{ ...heavy, skip: isShortCi }],
  setupFiles: ['test/support/random-seed.ts'],
  // One worker more than the cores in CI, because some tests wait.
  maxWorkers: 3,
  // Test files share processes, which halves the duration. Each test must restore the globals that it changes.
  isolate: false,
  // Node.js loads the sources itself, as it does for users. This takes a fifth less processor time than Vite.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  execArgv: heapSizes,
}

/** Timeouts end only tests that hang, so that no test depends on the speed of the machine. */
function project(name: string, timeoutMs: number, options: Options): TestProjectInlineConfiguration {
  return { extends: true, test: { ...shared, name, testTimeout: timeoutMs, hookTimeout: timeoutMs, ...options } }
}

export default defineConfig({
  test: {
    reporters: [
      'default',
      process.env.CI_RESULTS ? resultsReporter(process.env.CI_RESULTS) : heavyReporter('FLAGS_ALL_TESTS=1 npm test'),
    ],
    pool: 'forks',
    // With the durations of the last run, Vitest starts all tests that wait together, and the cores are idle.
    cache: false,
    expect: { poll: { timeout: minute } },
    projects: [
      project('unit', 10 * minute * inputFactor, {
        include: ['test/**/*.test.ts'],
        exclude: [slowTests, 'test/e2e/**'],
        tags: [{ ...heavy, skip: !isFullRun }],
        env: { ...shared.env, FLAGS_FUZZ_RUNS: unitInputs },
        // Every worker compiles the whole server, and short tests never earn back the top optimizing compiler's work.
        ...(!isFullRun && { maxWorkers: 2, execArgv: [...heapSizes, '--max-opt=2', '--no-flush-bytecode'] }),
      }),
      project('nodes', 10 * minute, { include: nodesTests, exclude: heavyFiles }),
      // Each folder has a step of `.ci/run`, which installs the programs that it needs.
      project('e2e', 20 * minute, {
        include: ['test/e2e/*/**/*.test.ts'],
        exclude: [netnsTests, oneServerTests],
        maxWorkers: 2,
      }),
      // These tests mostly wait until nodes detect a fault.
      project('netns', 10 * minute, { include: [netnsTests], maxWorkers: 4 }),
      project('sim', 30 * minute, { include: ['test/simulator/*.sim.ts'], maxWorkers: 2 }),
      project('fuzz', 24 * 60 * minute, {
        include: generatedTests,
        maxWorkers: 2,
        env: {
          FLAGS_FUZZ_RUNS: process.env.FLAGS_FUZZ_RUNS ?? '100000',
          FLAGS_PRODUCT_MINUTES: process.env.FLAGS_PRODUCT_MINUTES ?? '120',
          FUZZ_SEED: process.env.FUZZ_SEED ?? String(randomInt(2 ** 31)),
        },
      }),
    ],
  },
})
