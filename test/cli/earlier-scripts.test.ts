// @module-tag heavy

import { chmodSync, linkSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { expect, onTestFinished, test } from 'vitest'
import { writeProfiles } from '../../src/cli/connection/profiles.ts'
import { ask } from '../../src/cli/input/ask.ts'
import { adminKey } from '../http/access-keys.ts'
import { createNodeToAsk } from './mesh-to-ask.ts'
import { temporaryFolder } from './temporary-folder.ts'

test('environment NAME changes only existing flags, and names the command that also turns off later ones', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'a')
  await run('on', 'a', '-e', 'production')
  const added = await run('environment', 'staging', '--from', 'production', '--json')
  expect(JSON.parse(added.out)).toEqual({
    ...{ created: 0, updated: 1, unchanged: 0, deleted: 0 },
    ...{ name: 'staging', startsOff: false },
  })
  expect(added.err).toMatch(/later flags inherit from default in staging.*flags-mesh environments create staging\n/)
  expect(await run('environment', 'production')).toMatchObject({ code: 1, err: expect.stringContaining('exists') })
  await run('create', 'b', '--on')
  for (const environment of ['staging', 'production'])
    expect(JSON.parse((await run('eval', 'b', '-u', 'ann', '-e', environment, '--json')).out).value).toBe(true)
})

test('environment NAME succeeds without flags, and says that it stored nothing', async () => {
  const { run } = await createNodeToAsk()
  expect(await run('environment', 'qa')).toMatchObject({ code: 0, out: expect.stringContaining('nothing was stored') })
  expect((await run('environments')).out).toBe('default\n')
})

test('the variables for namespace and environment win over --profile, with a warning', async () => {
  const { run, env, url } = await createNodeToAsk()
  await run('create', 'a', '--on', '-n', 'shop')
  writeProfiles({ profiles: { team: { url, apiKey: adminKey, namespace: 'blog', environment: 'qa' } } }, env)
  Object.assign(env, { FLAGS_NAMESPACE: 'shop', FLAGS_ENVIRONMENT: 'production' })
  const { out, err } = await run('off', 'a', '--profile', 'team')
  expect(out).toContain('a is off in production.')
  expect(err).toContain('used the namespace shop of FLAGS_NAMESPACE, not blog of the profile')
  expect(err).toContain('used the environment production of FLAGS_ENVIRONMENT, not qa of the profile')
  expect((await run('get', 'a', '--profile', 'team', '-n', 'shop', '-e', 'production')).err).toBe('')
})

test('a question without an answer ends the command', async () => {
  const streams = { input: new PassThrough(), output: new PassThrough() }
  const asked = ask('Delete it? ', { ...streams, timeoutMs: 10, advice: 'In a script, add --yes.' })
  await expect(asked).rejects.toThrow('No answer after 0.01 seconds. Nothing was changed. In a script, add --yes.')
})

test('the variations on=True and off=False are booleans, and those with other names are texts', async () => {
  const { run, flag } = await createNodeToAsk()
  await run('create', 'a', '--variation', 'on=True', 'off=False')
  expect(JSON.parse((await run('eval', 'a', '-u', 'ann', '--json')).out).value).toBe(false)
  await run('create', 'b', '--variation', 'yes=True', 'no=False')
  expect(await flag('b')).toMatchObject({ type: 'string' })
})

test.each(['set', 'list', 'help'])('segments KEY shows a segment with the key %s', async (key) => {
  const { run } = await createNodeToAsk()
  await run('segment', key, '--add', 'ann')
  const { code, out, err } = await run('segments', key, '--json')
  expect([code, JSON.parse(out)]).toMatchObject([0, { key, included: ['ann'] }])
  expect(err).toContain(`flags-mesh segments list ${key}`)
  expect(JSON.parse((await run('segments', '--json')).out).segments).toHaveLength(1)
})

test('without such segments, set, list and help are commands, and the help lists the options', async () => {
  const { run } = await createNodeToAsk()
  expect(await run('segments', 'set')).toMatchObject({ code: 2, err: expect.stringContaining("argument 'key'") })
  expect((await run('segments', 'list', '--json')).out).toBe('{"segments":[]}\n')
  expect((await run('segments', 'help', 'set')).out).toContain('--column')
  for (const help of ['help', '--help']) expect((await run('segments', help)).out).toMatch(/--namespace.*--json/s)
})

test('export keeps the permissions and the hard links of its file', async () => {
  const { run } = await createNodeToAsk()
  const umask = process.umask(0o022)
  onTestFinished(() => void process.umask(umask))
  await run('create', 'a')
  const folder = temporaryFolder()
  const [file, link] = [join(folder, 'all.json'), join(folder, 'link.json')]
  writeFileSync(file, '')
  chmodSync(file, 0o664)
  await run('export', file)
  expect(statSync(file).mode & 0o777).toBe(0o664)
  linkSync(file, link)
  await run('create', 'later')
  await run('export', file)
  expect(readFileSync(link, 'utf8')).toContain('later')
})

test('a key for default cannot copy settings to another environment', async () => {
  const { run, as, env } = await createNodeToAsk()
  await run('create', 'a', '--on')
  await run('off', 'a', '-e', 'staging')
  const limited = { name: 'developer', role: 'write', environments: ['default'] }
  env.FLAGS_API_KEY = ((await as(adminKey, 'POST', '/keys', limited)).json as { secret: string }).secret
  expect(await run('copy', 'a', '--to', 'staging')).toMatchObject({
    code: 1,
    err: expect.stringContaining('restricted'),
  })
})

test('environment NAME does not turn off the flags of the environment of a key', async () => {
  const { run, as, env } = await createNodeToAsk()
  await run('create', 'a')
  await run('on', 'a', '-e', 'staging')
  const limited = { name: 'tester', role: 'write', environments: ['staging'] }
  env.FLAGS_API_KEY = ((await as(adminKey, 'POST', '/keys', limited)).json as { secret: string }).secret
  expect(await run('environment', 'staging')).toMatchObject({ code: 1, err: expect.stringContaining('exists') })
})
