import { randomInt } from 'node:crypto'
import { defineConfig } from 'vitest/config'
import { nodeEnv } from './scripts/runtime.ts'
import { whyNoVirtualNetwork } from './test/support/cluster/virtual-network.ts'

/*
 * `npm test` runs only the project `unit`, which takes less than two minutes on two cores. The other projects:
 *
 * - `nodes`: slower tests, such as those that start processes. Needs no special rights or programs.
 * - `attacks`: overload and malformed input against real nodes. Takes two minutes.
 * - `fuzz`: the property tests with FLAGS_FUZZ_RUNS inputs, 100,000 by default.
 * - `sim`: long runs of the simulator.
 * - `netns`: real processes in virtual networks. Needs root.
 * - `browser`: the web page in Chromium.
 * - `packages`: installs the output of `npm run pack`. Needs a registry.
 * - `upgrades`: upgrades a mesh of each earlier release node by node.
 * - `sdks`: experiments and guards with 2,000 users of each client, see scripts/ci/sdks.sh.
 * - `clients`: services with the clients for Python and Go, see scripts/ci/clients.sh.
 * - `rehearsal`: a company behind a real proxy, see scripts/ci/rehearsal.sh.
 * - `emulated`: a node for arm64, see scripts/ci/arm64.sh.
 */

/** Property tests that draw FLAGS_FUZZ_RUNS inputs. The project `unit` runs them with few, `fuzz` with many. */
const properties = [
  'test/evaluation/properties.test.ts',
  'test/evaluation/compile/conditions/rule-index.test.ts',
  'test/evaluation/model/{values/value-schema,warnings/warnings}.test.ts',
  'test/{features/flagd/model/flagd,features/flagd/model/export-flagd,features/goff/model/export-goff,features/launchdarkly/model/same-results}.test.ts',
  'test/{catalog/gossip-order,catalog/history-model,catalog/past-document,features/approvals/protected-effects}.test.ts',
  'test/http/{one-result,sent-and-stored}.test.ts',
  'test/formats/vendor-import.test.ts',
  'test/conformance/unleash/{unleash-client,frontend,export}.test.ts',
  'test/conformance/launchdarkly/{export,round-trip}.test.ts',
  'test/sdk/same-results.test.ts',
]

/** The model-based test of the whole product. The project `fuzz` runs it for FLAGS_PRODUCT_MINUTES, by default 120. */
const product = 'test/product/product.test.ts'

const clients = 'test/clients/services.test.ts'

const attacks = 'test/attacks/*.test.ts'

const experiments = 'test/conformance/experiments/experiments.test.ts'

/**
 * Tests that start processes, simulate a mesh or many users, send random requests, measure memory, or wait for a timer
 * of several seconds.
 */
const nodes = [
  product,
  'test/http/{confined-fuzz,fuzz,lazy-routes,metrics-list,openapi-fuzz,tls-mesh,tracing,unseen-environment}.test.ts',
  'test/{catalog/imports-at-peers,mesh/faults,replica/{bounds,retention},sdk/job-memory}.test.ts',
  'test/storage/{freed-memory,sqlite-store}.test.ts',
  'test/{e2e,promises,scripts,simulator}/*.test.ts',
  'test/cases/{starting-and-stopping,unsuitable-directories}.test.ts',
  'test/conformance/{experiments/documented-clients,launchdarkly/{browser-sdk,sdk},receipt,unleash/{failover,sdk}}.test.ts',
  'test/{documented-commands,features/mcp/stdio,cli/login,deploy/in-git,cli/output,features/codegen/cli}.test.ts',
  'test/{node/little-memory,node/loading,features/flagd/prepare-flagd,node/setting-warnings,node/workers}.test.ts',
  'test/{features/sign-in/cli,http/access-limits,mesh/bulk,features/experiments/guards,mesh/claims,mesh/discovery/known-peers}.test.ts',
  'test/{features/experiments/model/growing-weights,features/experiments/model/statistics/simulated,features/experiments/model/unserved,features/experiments/model/verdicts}.test.ts',
]

const minute = 60_000

function project(
  name: string,
  test: {
    include: string[]
    exclude?: string[]
    env?: Record<string, string>
    setupFiles?: string[]
    execArgv?: string[]
    isolate?: boolean
    experimental?: { viteModuleRunner: boolean; nodeLoader: boolean }
    maxWorkers?: number
    testTimeout: number
  },
) {
  return { extends: true, test: { name, hookTimeout: test.testTimeout, ...test } } as const
}

const shared = {
  // Lets processes that tests start use the compile cache.
  env: { ...nodeEnv(import.meta.dirname), FUZZ_SEED: process.env.FUZZ_SEED ?? '1' },
  setupFiles: ['test/random-seed.ts'],
  // One worker more than the cores in CI, because some tests wait.
  maxWorkers: 3,
  // Test files share processes, which halves the duration. Each test must restore the globals that it changes.
  isolate: false,
  // Node.js loads the sources itself, as it does for users. This takes a fifth less processor time than Vite.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  // With its default sizes, the heap of a worker takes an eighth of the processor time for collections.
  execArgv: ['--min-semi-space-size=32', '--initial-old-space-size=512'],
  testTimeout: 10 * minute,
}

export default defineConfig({
  test: {
    pool: 'forks',
    maxWorkers: 2,
    // With the durations of the last run, Vitest starts all tests that wait together, and the cores are idle.
    cache: false,
    passWithNoTests: true,
    // Timeouts end only tests that hang, so that no test depends on the speed of the machine.
    expect: { poll: { timeout: minute } },
    projects: [
      project('unit', {
        ...shared,
        include: ['test/**/*.test.ts'],
        exclude: [
          ...nodes,
          'test/e2e/**',
          'test/packages/**',
          'test/promises/upgrades/**',
          attacks,
          experiments,
          clients,
        ],
        setupFiles: [...shared.setupFiles, 'test/processor-time.ts'],
      }),
      project('nodes', { ...shared, include: nodes }),
      project('upgrades', { ...shared, include: ['test/promises/upgrades/*.test.ts'], isolate: true, maxWorkers: 2 }),
      project('attacks', { ...shared, include: [attacks], maxWorkers: 2 }),
      project('fuzz', {
        include: [...properties, product],
        env: {
          FLAGS_FUZZ_RUNS: process.env.FLAGS_FUZZ_RUNS ?? '100000',
          FLAGS_PRODUCT_MINUTES: process.env.FLAGS_PRODUCT_MINUTES ?? '120',
          FUZZ_SEED: process.env.FUZZ_SEED ?? String(randomInt(2 ** 31)),
        },
        setupFiles: ['test/random-seed.ts'],
        testTimeout: 24 * 60 * minute,
      }),
      project('sdks', { ...shared, include: [experiments] }),
      project('clients', { ...shared, include: [clients] }),
      project('sim', { include: ['test/simulator/*.sim.ts'], testTimeout: 30 * minute }),
      project('packages', { ...shared, include: ['test/packages/*.test.ts'], testTimeout: 20 * minute }),
      project('browser', { ...shared, include: ['test/e2e/browser/**/*.test.ts'], maxWorkers: 2 }),
      project('rehearsal', { ...shared, include: ['test/e2e/rehearsal/*.test.ts'] }),
      project('emulated', { include: ['test/e2e/emulated/*.test.ts'], testTimeout: 20 * minute }),
      project('keycloak', { include: ['test/e2e/keycloak/*.test.ts'], testTimeout: 5 * minute }),
      // These tests mostly wait until nodes detect a fault.
      project('netns', { ...shared, include: testsOnVirtualNetworks(), maxWorkers: 4 }),
    ],
  },
})

/**
 * Returns no tests if this machine cannot create virtual networks. Checks only if the user selected the project,
 * because the check creates a network.
 */
function testsOnVirtualNetworks(): string[] {
  if (!process.argv.includes('netns')) return []
  const reason = whyNoVirtualNetwork()
  if (reason === null) return ['test/e2e/netns/**/*.test.ts']
  console.warn(`Skipped the tests on virtual networks: ${reason}.`)
  return []
}
