import { spawnSync } from 'node:child_process'
import { cpSync, globSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryFolder } from '../../cli/temporary-folder.ts'

const checkout = join(import.meta.dirname, '../../..')

/** Runs `.ci/run` in a folder without history, with these steps. All others succeed, and apt-get fails. */
function runCi(steps: Readonly<Record<string, string>>, ...options: string[]) {
  const root = temporaryFolder()
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), `#!/usr/bin/env bash\n${text}\n`, { mode: 0o755 })
  }
  for (const path of globSync('scripts/ci/*.sh', { cwd: checkout })) write(path, '')
  for (const path of ['.ci/run', 'scripts/ci/step.sh']) cpSync(join(checkout, path), join(root, path))
  for (const [name, text] of Object.entries(steps)) write(`scripts/ci/${name}.sh`, `. scripts/ci/step.sh\n${text}`)
  const programs = { node: '', npm: 'echo "npm $*"', id: 'echo 0', 'apt-get': 'exit 100' }
  for (const [name, text] of Object.entries(programs)) write(`programs/${name}`, text)
  const env = { ...process.env, FUZZ_SEED: undefined, PATH: `${join(root, 'programs')}:${process.env.PATH}` }
  return spawnSync('bash', [join(root, '.ci/run'), ...options], { env, encoding: 'utf8' })
}

test('a failed step runs once and fails CI, and the later steps still run', () => {
  const { status, stdout } = runCi({ browser: 'echo "the page is empty"; exit 1' })
  expect(status).toBe(1)
  expect(stdout).toContain('\nnpm test\n')
  expect(stdout.match(/the page is empty/g)).toHaveLength(1)
  expect(stdout).toMatch(/^FAILED +\d+ s {2}browser\npassed +\d+ s {2}clients$/m)
})

test.each(['install_packages no-such-package', 'exit 77'])('"%s" is a failure and not a skip', (deploy) => {
  expect(runCi({ deploy }, 'deploy')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('1 failed, 0 skipped'),
  })
})

test('the summary names a missing ability, which --all does not accept', () => {
  const stdout = expect.stringContaining('skipped upgrades: needs the git history')
  expect(runCi({ upgrades: 'need_history' })).toMatchObject({ status: 0, stdout })
  expect(runCi({ upgrades: 'need_history' }, '--all')).toMatchObject({ status: 1, stdout })
})

test('a slow step runs with --all or by its name, and an unknown name is an error', () => {
  expect(runCi({}).stdout).not.toContain('=== image')
  expect(runCi({}, '--all')).toMatchObject({ status: 0, stdout: expect.stringContaining('=== image') })
  expect(runCi({}, 'image').stdout.match(/^=== .*/gm)).toEqual(['=== image'])
  expect(runCi({}, 'imgae').status).toBe(2)
})

test('only a run without arguments uses the short forms', () => {
  const browser = 'if is_short; then echo "form: short"; else echo "form: full"; fi'
  const forms = [[], ['browser'], ['--all']].map(
    (options) => /form: (\w+)/.exec(runCi({ browser }, ...options).stdout)?.[1],
  )
  expect(forms).toEqual(['short', 'full', 'full'])
})

test('--all gives the steps a new seed and prints it, while other runs keep theirs', () => {
  const nodes = 'echo "seed: $FUZZ_SEED."'
  expect(runCi({ nodes }).stdout).toContain('seed: 1.')
  const [first, second] = [1, 2].map(() => runCi({ nodes }, '--all', 'nodes').stdout)
  const [, seed] = /FUZZ_SEED=(\d+) .ci\/run --all nodes/.exec(first!)!
  expect(first).toContain(`seed: ${seed}.`)
  expect(second).not.toContain(`seed: ${seed}.`)
})

test('the summary lists the slowest files, and does not count heavy tests as skips', () => {
  const nodes = 'for s in $(seq 20); do echo "took $s file-$s"; echo "heavy test-$s"; done >>"$CI_RESULTS"'
  const { stdout } = runCi({ nodes })
  expect(stdout.match(/file-\d+/g)).toEqual(Array.from({ length: 15 }, (_, index) => `file-${20 - index}`))
  expect(stdout).toContain('0 failed, 0 skipped')
})

test('a failed check fails its step after the other checks have run', () => {
  const { status, stdout } = runCi({ check: 'check ls no-such-file; check echo later; end_checks' }, 'check')
  expect([status, stdout]).toEqual([1, expect.stringMatching(/^later$.*^failed check: ls no-such-file: /ms)])
})
