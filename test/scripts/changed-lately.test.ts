import { spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'

const script = 'scripts/ci/changed-lately.sh'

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
  const changedSince = (passed: string | undefined, ...paths: string[]) =>
    spawnSync(join(root, script), paths, { encoding: 'utf8', env: { ...process.env, LAST_PASSED_COMMIT: passed } })
  const changed = (...paths: string[]) => changedSince(undefined, ...paths)
  git(['init', '--quiet', '--initial-branch', 'main'])
  commit('a', 0)
  commit('b', 0)
  return { root, git, commit, changed, changedSince }
}

test('files have changed lately if a commit within a day before the newest one changed them', () => {
  const { root, commit, changed } = makeRepository()
  commit('a', 30)
  commit('other', 50)
  expect([changed('a').status, changed('b').status, changed('b', 'a').status]).toEqual([0, 1, 0])
  commit('other', 60)
  expect(changed('a').status).toBe(1)
  writeFileSync(join(root, 'a'), 'not committed')
  expect(changed('a').status).toBe(0)
})

test('files that changed since the last commit that passed count as changed, however old the change is', () => {
  const { git, commit, changedSince } = makeRepository()
  git(['tag', 'passed'])
  commit('a', 1)
  commit('other', 500)
  expect([changedSince('passed', 'a').status, changedSince('passed', 'b').status]).toEqual([0, 1])
  // No run has passed, or its commit is no longer in the repository.
  expect([changedSince('', 'b').status, changedSince('1'.repeat(40), 'b').status]).toEqual([0, 0])
})

test('a merge counts as a change at the time of the merge', () => {
  const { git, commit, changed } = makeRepository()
  git(['checkout', '--quiet', '-b', 'branch'])
  commit('a', 1)
  git(['checkout', '--quiet', 'main'])
  commit('other', 49)
  expect(changed('a').status).toBe(1)
  git(['merge', '--quiet', '--no-edit', 'branch'], 50)
  expect([changed('a').status, changed('b').status]).toEqual([0, 1])
})

test('without the history of a day, or if a path is missing, everything counts as changed', () => {
  const { root, git, commit, changed } = makeRepository()
  commit('other', 50)
  expect(changed('b', 'moved')).toMatchObject({ status: 0, stderr: expect.stringContaining('moved does not exist') })
  expect(changed('b').status).toBe(1)
  git(['checkout', '--quiet', '--orphan', 'shallow'])
  commit('other', 50)
  expect(changed('b').status).toBe(0)
  rmSync(join(root, '.git'), { recursive: true })
  expect(changed('b').status).toBe(0)
})
