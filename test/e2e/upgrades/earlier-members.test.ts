import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import manifest from '../../../package.json' with { type: 'json' }
import { runCli } from '../../../src/cli/cli.ts'
import { recordingTerminal } from '../../cli/recording-terminal.ts'
import { convergence } from '../../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { buildRelease } from './earlier-programs.ts'

/** Starts a node of this checkout and one of a release. Both have the flag `a`, which is on. */
async function startMixedMesh(release: string) {
  const cluster = uniqueCluster()
  const env = { FLAGS_MESH_KEY: randomBytes(32).toString('base64') }
  const program = buildRelease(release)
  const [old, current] = await Promise.all([
    startNode({ dataDir: makeDirectory(), cluster, env: { ...env, FLAGS_NAME: 'old' }, program }),
    startNode({ dataDir: makeDirectory(), cluster, env }),
  ])
  const variables = { FLAGS_URL: current.url, XDG_CONFIG_HOME: makeDirectory() }
  async function run(...words: string[]) {
    const { terminal, output } = recordingTerminal()
    await runCli(words, variables, async () => undefined, terminal)
    return output
  }
  await convergence([old, current])
  await expect.poll(async () => (await run('members')).out).toMatch(/ old .* (0\.3\.0|0\.5\.0(-dev)?)\n/)
  await run('create', 'a', '--on')
  return { old, current, run }
}

test('a node of 1b8a737 serves the flags of a new environment as off, and writes name what it ignores', async () => {
  const { old, current, run } = await startMixedMesh('1b8a737')
  const warning = (effect: string) => new RegExp(`old \\(0.3.0\\) runs an earlier release, where .*${effect}`)
  expect((await run('environments', 'create', 'qa')).err).toMatch(warning('do not start off'))
  await run('create', 'later', '--on')
  await convergence([old, current])
  for (const key of ['a', 'later'])
    expect(JSON.parse((await run('eval', key, '-u', 'ann', '-e', 'qa', '--url', old.url, '--json')).out).value).toBe(
      false,
    )

  expect((await run('freeze', 'qa', '--until', '2099-01-01T00:00:00Z')).err).toMatch(warning('freezes'))
  expect((await run('key-pattern', '^[a-z]+$')).err).toMatch(warning('key patterns'))
  expect((await run('keys', 'create', 'pager', '--role', 'alert', '--flag', 'a')).err).toMatch(warning('alerts'))
  expect((await run('off', 'a', '--wait', '--timeout', '1ms')).err).toMatch(warning('--wait'))
  const { out } = await run('members')
  expect(out).toMatch(warning('freezes.*key patterns'))
  expect(out).toContain(manifest.version)
})

test('a node of 8042f97 lacks stops, but has the freezes that 1b8a737 with the same version lacks', async () => {
  const { current, run } = await startMixedMesh('8042f97')
  const warning = 'old (0.3.0) runs an earlier release, where an import or a rollback overrides the kill switch'
  await run('create', 'b', '--on')
  expect((await run('off', 'a')).err).toBe('')
  for (const keys of [['a'], ['a', 'b']]) expect((await run('off', ...keys, '--hold')).err).toContain(warning)
  const { out, err } = await run('keys', 'create', 'pager', '--role', 'alert', '--flag', 'b', '--json')
  expect(err).toContain(warning)
  const alerted = await fetch(`${current.url}/alerts/${JSON.parse(out).secret}`, { method: 'POST' })
  expect(alerted.headers.get('flags-warning')).toContain(warning)
  expect((await run('members')).out).toMatch(/old \(0.3.0\) runs an earlier release, where .*overrides the kill switch/)
  expect((await run('freeze', 'default', '--until', '2099-01-01T00:00:00Z')).err).not.toContain('earlier release')
  expect((await run('members')).out).not.toContain('freezes reject no changes')
})

test.each(['1b8a737', '8042f97'])(
  'a node of %s serves the same values in an inheriting environment',
  async (release) => {
    const { old, current, run } = await startMixedMesh(release)
    const values = async (key: string) => {
      await convergence([old, current])
      const valueAt = async (url: string) =>
        JSON.parse((await run('eval', key, '-u', 'ann', '-e', 'pr-1', '--url', url, '--json')).out).value
      return [await valueAt(old.url), await valueAt(current.url)]
    }
    expect((await run('environments', 'create', 'pr-1', '--inherit')).err).toBe('')
    await run('create', 'later', '--on')
    expect(await values('later')).toEqual([true, true])
    await run('off', 'a', '-e', 'pr-1')
    expect(await values('a')).toEqual([false, false])
  },
)

test.each(['8042f97', 'a274a80', '508efdd'])(
  'a node of %s serves the present step of a release that waits',
  async (release) => {
    const { old, current, run } = await startMixedMesh(release)
    const atOld = async (...words: string[]) => {
      await convergence([old, current])
      return (await run(...words, '--url', old.url)).out
    }
    await run('create', 'pay')
    await run('release', 'pay', '--min-events', '1', '--guard', 'error')
    expect(await atOld('list')).toMatch(/^pay .* On for 5% /m)
    await run('release', 'pay', '--next')
    expect(await atOld('list')).toMatch(/^pay .* On for 25% /m)
    expect(await atOld('history', 'pay')).toContain('25%')
    await atOld('rollout', 'pay', '10')
    await convergence([old, current])
    expect((await run('rollouts')).out).toMatch(/^pay +default +On for 10% +none /m)
  },
)

test.each(['a274a80', '508efdd'])(
  'a release that a node of %s has stored continues after off and on',
  async (release) => {
    const { old, current, run } = await startMixedMesh(release)
    await run('create', 'pay', '--url', old.url)
    await run('release', 'pay', '--guard', 'error', '--url', old.url)
    await convergence([old, current])
    await run('off', 'pay')
    await convergence([old, current])
    await run('on', 'pay', '--url', old.url)
    await expect
      .poll(async () => (await run('rollouts', '--url', old.url)).out, { timeout: 30_000 })
      .toMatch(/^pay +default +On for 5% +25% /m)
  },
)
