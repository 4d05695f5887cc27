import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'

const script = 'scripts/ci/passed.sh'

/** Creates a repository whose files `a` and `b` were committed in hour 0. */
function makeRepository() {
  const root = mkdtempSync(join(tmpdir(), 'flags-changed-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  cpSync(join(import.meta.dirname, '../..', script), join(root, script))
  const git = (args: readonly string[], hour = 0) => {
    const date = new Date(Date.UTC(2026, 0, 1, hour)).toISOString()
    const names = { GIT_AUTHOR_NAME: 'a', GIT_AUTHOR_EMAIL: 'a', GIT_COMMITTER_NAME: 'a', GIT_COMMITTER_EMAIL: 'a' }
    const env = { ...process.env, ...names, GIT_AUTHOR_DATE: date, GIT_COMMITTER_DATE: date }
    expect(spawnSync('git', args, { cwd: root, env, encoding: 'utf8' })).toMatchObject({ status: 0 })
  }
  const commit = (file: string, hour: number) => {
    writeFileSync(join(root, file), `changed in hour ${hour}`)
    git(['add', '.'])
    git(['commit', '--quiet', '--message', file], hour)
  }
  const run = (args: readonly string[], commit?: string) =>
    spawnSync(join(root, script), args, { encoding: 'utf8', env: { ...process.env, LAST_PASSED_COMMIT: commit } })
  const pass = (...paths: string[]) => writeFileSync(join(root, '.ci/passed'), run(['state', ...paths]).stdout)
  const hasPassed = (...paths: string[]) => run(['check', ...paths]).status === 0
  mkdirSync(join(root, '.ci'))
  git(['init', '--quiet', '--initial-branch', 'main'])
  commit('a', 0)
  commit('b', 0)
  return { root, git, commit, run, pass, hasPassed }
}

test('a test has passed only with the files of its record, however old a change is', () => {
  const { root, commit, pass, hasPassed } = makeRepository()
  expect(hasPassed('a', 'b')).toBe(false)
  pass('a', 'b')
  commit('other', 1)
  expect(hasPassed('a', 'b')).toBe(true)
  commit('b', 2)
  commit('other', 500)
  expect(hasPassed('a', 'b')).toBe(false)
  pass('a', 'b')
  writeFileSync(join(root, 'a'), 'not committed')
  expect(hasPassed('a', 'b')).toBe(false)
})

test('with the last commit that passed, a test has passed if its files are the same as there', () => {
  const { git, commit, run } = makeRepository()
  git(['tag', 'passed'])
  commit('a', 1)
  commit('other', 500)
  expect(['a', 'b'].map((path) => run(['check', path], 'passed').status)).toEqual([1, 0])
  // No run has passed, or its commit is no longer in the repository.
  expect(['', '1'.repeat(40)].map((passed) => run(['check', 'b'], passed).status)).toEqual([1, 1])
})

test('no test has passed if a path or the repository is missing', () => {
  const { root, run, pass, hasPassed } = makeRepository()
  pass('b')
  expect(run(['check', 'b', 'moved'])).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('moved does not exist'),
  })
  rmSync(join(root, '.git'), { recursive: true })
  expect(hasPassed('b')).toBe(false)
})
