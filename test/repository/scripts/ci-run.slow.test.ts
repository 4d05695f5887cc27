import { spawnSync } from 'node:child_process'
import { cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'

const checkout = join(import.meta.dirname, '../../..')

/** Returns a function that runs `.ci/run` in one repository with the given shell scripts. All others succeed. */
function createCi() {
  const root = mkdtempSync(join(tmpdir(), 'flags-ci-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), `#!/bin/sh\n${text}\n`, { mode: 0o755 })
  }
  for (const path of globSync('scripts/ci/*.sh', { cwd: checkout })) write(path, '')
  cpSync(join(checkout, '.ci/run'), join(root, '.ci/run'))
  // The files of a step never change.
  write('scripts/ci/passed.sh', 'if [ "$1" = state ]; then echo "same $2"; else grep -qsx "same $2" .ci/passed; fi')
  for (const path of ['node_modules/.bin/node', 'programs/npm', 'programs/apt-get']) write(path, '')
  const env = { ...process.env, PATH: `${join(root, 'programs')}:${process.env.PATH}` }
  return (steps: Readonly<Record<string, string>>, ...options: string[]) => {
    for (const [path, text] of Object.entries(steps)) write(path, text)
    return spawnSync('bash', [join(root, '.ci/run'), ...options], { env, encoding: 'utf8' })
  }
}

const assertionResults = Array.from({ length: 21 }, (_, i) => ({ title: `test ${i}`, duration: 1_000 * i }))
const report = { numPassedTests: 21, numFailedTests: 0, testResults: [{ name: 'a.test.ts', assertionResults }] }

/** Writes the report of the unit tests, and fails in the tests of the page. */
const npm = `for last; do :; done
case "$*" in
  'run test -- '*--outputFile.json=*) echo '${JSON.stringify(report)}' >"\${last#*=}" ;;
  *test:browser*) echo 'the page is empty'; exit 1 ;;
esac`

test('CI lists failed steps with their output, what was skipped with the reason, and the slowest tests', () => {
  const steps = { 'programs/npm': npm, 'scripts/ci/model.sh': 'echo "Skipped the model of writes: spin is missing"' }
  const { status, stdout } = createCi()(steps)
  expect(status).toBe(1)
  expect(stdout).toMatch(/failed step "npm run test:browser":\nthe page is empty\n/)
  expect(stdout).toMatch(/^passed +\d+ s {2}npm run test$/m)
  expect(stdout).toMatch(/^FAILED +\d+ s {2}npm run test:browser$/m)
  expect(stdout).toMatch(/^Skipped the model of writes: spin is missing$/m)
  const slow = stdout.match(/^slow .*/gm) ?? []
  expect([slow.length, slow[0]]).toEqual([20, 'slow      20 s  a.test.ts: test 20'])
  expect(stdout).toMatch(/\n21 passed, 1 failed\n$/)
})

test('CI compares existing paths to find out which steps to skip', () => {
  const steps = /^ *(?:step_if_changed|has_changed) (?:.*\\\n)*.*$/gm
  const text = readFileSync(join(checkout, '.ci/run'), 'utf8').match(steps) ?? []
  expect(text.length).toBeGreaterThan(4)
  const listing = `has_changed() { ls -d "$@" >/dev/null; }; step_if_changed() { has_changed "$@"; }\n${text.join('\n')}`
  expect(spawnSync('bash', ['-c', listing], { cwd: checkout, encoding: 'utf8' }).stderr).toBe('')
})

test('CI runs a step until it passes without skipping a part, and again after it has failed with --all', () => {
  const runCi = createCi()
  const runs = (script: string, ...options: string[]) =>
    /^\w+ +\d+ s {2}scripts\/ci\/deploy.sh$/m.test(runCi({ 'scripts/ci/deploy.sh': script }, ...options).stdout)
  const scripts = ['exit 1', 'echo "Skipped the chart: helm is missing"', 'exit 0', 'exit 0']
  expect(scripts.map((script) => runs(script))).toEqual([true, true, true, false])
  expect([runs('exit 1', '--all'), runs('exit 1')]).toEqual([true, true])
})
