import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { temporaryFolder } from '../cli/temporary-folder.ts'
import { runClientProgram } from './client-program.ts'
import { unpack } from './open-data.ts'
import { releasesWith } from './recordings.ts'
import { startNode } from './start-node.ts'

/*
 * Programs that users of earlier releases could have written from the documentation of their release. Never adapt them
 * to a later one.
 */

test('a program of 2e21b59 creates, changes and rolls back a flag over HTTP', async () => {
  const { call } = await startNode()
  const flag = { key: 'new-checkout', description: 'The one-page checkout', rolloutPercentage: 25, enabled: true }
  const created = await call('POST', '/api/v1/flags?ack=one&reason=new', flag)
  const etag = created.headers.get('etag') as string
  expect(created.status).toBe(201)
  expect(created.headers.get('location')).toBeTruthy()
  expect(etag).toBe(`"${created.json.version}"`)
  expect(created.headers.get('flags-replicated')).toMatch(/^\d+\/\d+$/)

  const served = { fallthrough: { rollout: null, variation: 'on' } }
  const patched = await call('PATCH', '/flags/new-checkout', served, { 'if-match': etag })
  expect(patched).toMatchObject({ status: 200, json: { fallthrough: { variation: 'on' } } })
  const stale = await call('PATCH', '/flags/new-checkout', { enabled: false }, { 'if-match': etag })
  expect(stale).toMatchObject({ status: 412, json: { code: 'VERSION_MISMATCH' } })
  expect(stale.headers.get('content-type')).toContain('application/problem+json')
  const half = { fallthrough: { rollout: { weights: [{ variation: 'on', weight: 5_000 }, { variation: 'off' }] } } }
  expect((await call('POST', '/flags/new-checkout/rollout', { percentage: 50 })).json).toMatchObject(half)

  const { versions } = (await call('GET', '/flags/new-checkout/history')).json
  expect(versions).toHaveLength(3)
  expect(versions[2]).toMatchObject({ reason: 'new', at: expect.any(String), actor: {}, node: expect.any(String) })
  const rolledBack = await call('POST', '/flags/new-checkout/rollback', { version: versions[2].version })
  expect(rolledBack.json.fallthrough.rollout.weights[0].weight).toBe(2_500)
})

test('a program of 2e21b59 evaluates a flag in each way that the API offers', async () => {
  const { call } = await startNode()
  await call('POST', '/flags', { key: 'new-checkout', rolloutPercentage: 25 })
  expect((await call('GET', '/flags/new-checkout/evaluate?user_id=user-4')).json).toMatchObject({
    flag_id: 'new-checkout',
    user_id: 'user-4',
    variation: expect.stringMatching(/^(on|off)$/),
    value: expect.any(Boolean),
    reason: 'SPLIT',
    evaluated_at: expect.any(String),
  })
  const missing = { flag_key: 'none', user_id: 'u', default: 7 }
  expect((await call('POST', '/evaluate', missing)).json).toMatchObject({ value: 7, errorCode: 'FLAG_NOT_FOUND' })
  const nested = { flagKey: 'new-checkout', user_context: { id: 'user-4', attributes: { plan: 'pro' } } }
  expect((await call('POST', '/evaluate', nested)).json.value).toBeTypeOf('boolean')

  const context = { context: { targetingKey: 'user-4' } }
  const bulk = await call('POST', '/ofrep/v1/evaluate/flags', context)
  expect(bulk.json.flags[0].key).toBe('new-checkout')
  const known = { 'if-none-match': bulk.headers.get('etag') as string }
  expect((await call('POST', '/ofrep/v1/evaluate/flags', context, known)).status).toBe(304)
  expect((await call('GET', '/whoami')).json.role).toBe('admin')
})

test('a program of 2e21b59 uses the current client', () => runClientProgram(join(import.meta.dirname, '../..')))

test.each(releasesWith('files.tar.gz'))(
  'the command line reads the export and the audit log of %s',
  async (release) => {
    const { run } = await startNode()
    const folder = unpack(release, 'files.tar.gz')
    const { flags } = parse(readFileSync(join(folder, 'export.yaml'), 'utf8'))
    const imported = await run('import', join(folder, 'export.yaml'), '--yes', '--json')
    expect(JSON.parse(imported.out)).toMatchObject({ flags: { created: flags.length } })
    expect(await run('audit', 'verify', join(folder, 'audit.jsonl'))).toMatchObject({ code: 0 })
  },
)

test('a script of 2e21b59 manages flags on the command line', async () => {
  const { run } = await startNode()
  const file = join(temporaryFolder(), 'flags.yaml')
  writeFileSync(file, 'flags:\n  - key: from-file\n    enabled: true\n    fallthrough:\n      variation: on\n')
  const context = '{"targetingKey":"u"}'
  const script: [command: string[], answer?: object][] = [
    [['create', 'cli', '-n', 'shop']],
    [['on', 'cli', '--namespace', 'shop']],
    [['rollout', 'cli', '100', '-n', 'shop']],
    [['eval', 'cli', '-n', 'shop', '--context', context, '--json'], { value: true, variation: 'on' }],
    [['off', 'cli', '-n', 'shop', '--reason', 'night']],
    [['get', 'cli', '-n', 'shop', '--json'], { enabled: false }],
    [['history', 'cli', '-n', 'shop', '--json'], { versions: { length: 4 } }],
    [['list', '-n', 'shop', '--json'], { flags: { length: 1 } }],
    [['why', 'cli', '-n', 'shop', '-c', context, '--json'], { value: false }],
    [['import', file, '-n', 'shop', '--dry-run', '--json'], { flags: { created: 1 } }],
    [['import', file, '-n', 'shop', '--yes', '--json'], { flags: { created: 1 } }],
    [['export', '-n', 'shop'], { flags: { length: 2 } }],
    [['audit', '-n', 'shop', '--limit', '2', '--json'], { entries: { length: 2 } }],
    [['audit', 'verify', '--json'], { intact: true }],
    [['members', '--json'], { members: [{ state: 'alive' }] }],
    [['delete', 'cli', '-n', 'shop', '--yes']],
    [['keygen', 'mesh', '--json'], { key: expect.stringMatching(/^.{44}$/) }],
  ]
  for (const [command, response] of script) {
    const { code, out, err } = await run(...command)
    expect({ command, code, err: code === 0 ? '' : err }).toEqual({ command, code: 0, err: '' })
    if (response) expect(JSON.parse(out)).toMatchObject(response)
  }
})
