import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { parse } from 'yaml'
import { adminKey } from '../http/access-keys.ts'
import { heavy } from '../support/heavy.ts'
import { testWith } from '../support/test-with.ts'
import { startFakeNode, startFakeServer } from './fake-node.ts'
import { createMeshToAsk, createNodeToAsk } from './mesh-to-ask.ts'
import { temporaryFolder } from './temporary-folder.ts'

test('a flag is created, switched, rolled out and deleted from the command line, with the reasons in its history', async () => {
  const { run, flag } = await createNodeToAsk()
  expect((await run('create', 'f', '--owner', 'payments', '--tag', 'a,b')).err).toBe('')
  expect(await run('on', 'f', '--reason', 'go')).toMatchObject({ code: 0, out: 'f is on.\ndefault: On for everyone\n' })
  expect((await run('off', 'f', '-e', 'qa')).out).toBe('f is off in qa.\nqa: Off\n')
  await run('rollout', 'f', '25%')
  await run('set', 'f', 'description=The new one', 'owner=', 'metadata.ticket=7')
  expect(await flag('f')).toMatchObject({
    enabled: true,
    description: 'The new one',
    metadata: { ticket: 7 },
    environments: { qa: { enabled: false } },
    fallthrough: { rollout: { weights: [{ variation: 'on', weight: 2500 }, { variation: 'off' }] } },
  })
  expect(await flag('f')).not.toHaveProperty('owner')
  const [heading, row] = (await run('list')).out.split('\n')
  expect(heading).toMatch(/^KEY +TYPE +DEFAULT +QA +OWNER +TAGS +CHANGED$/)
  expect(row).toMatch(/^f +boolean +On for 25% +Off +a,b .* ago by /)
  expect((await run('history', 'f')).out).toMatch(/changed +Switch: off → on -- go$/m)
  expect((await run('delete', 'f')).out).toBe('Deleted f.\n')
  expect(await run('on', 'f')).toMatchObject({ code: 1, err: expect.stringContaining('There is no flag "f"') })
})

test('an evaluation in an environment that no flag has prints a warning', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'f')
  const warning = 'warning: no flag has the environment prd\n'
  expect(await run('eval', 'f', '-e', 'prd')).toMatchObject({ code: 0, err: warning })
  expect(await run('eval', 'f')).toMatchObject({ code: 0, err: '' })
})

test('eval without a single key evaluates all flags, or the selected ones', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'a', '--on', '--tag', 'web')
  await run('create', 'b')
  expect((await run('eval')).out).toMatch(
    /^KEY +VALUE +VARIATION +REASON\na +true +on +STATIC\nb +false +off +DISABLED\n$/,
  )
  for (const only of [
    ['--tag', 'web'],
    ['--prefix', 'a'],
    ['a', 'c'],
  ])
    expect(JSON.parse((await run('eval', ...only, '--json')).out).flags).toMatchObject([{ key: 'a', value: true }])
  expect(await run('eval', 'a', 'c')).toMatchObject({ code: 1, err: 'There is no flag c.\n' })
  expect(await run('eval', '--at', '2027-01-01T00:00:00Z')).toMatchObject({ code: 2 })
})

test('a string flag serves its first variation by default', async () => {
  const { run } = await createNodeToAsk()
  const made = await run('create', 'color', '--type', 'string', '--variation', 'a=red', 'b=blue', '--on')
  expect(made).toMatchObject({ code: 0, out: 'Created color and switched it on.\ndefault: On: a (red)\n' })
  expect((await run('eval', 'color')).out).toMatch(/^value +red$/m)
  expect(parse((await run('get', 'color')).out)).toMatchObject({ key: 'color', variations: { a: 'red', b: 'blue' } })
})

test('a segment gets its users from a file, and single users are added and removed', heavy, async () => {
  const { run } = await createNodeToAsk()
  const file = join(temporaryFolder(), 'users.csv')
  const users = Array.from({ length: 30_000 }, (_, at) => `00000000-0000-4000-8000-${String(at).padStart(12, '0')}`)
  writeFileSync(file, `\ufeff${users.join('\r\n')}\r\n\r\n`)
  expect(await run('segment', 'beta', '--users', file)).toMatchObject({ out: 'Created beta with 30,000 users.\n' })
  expect((await run('segment', 'beta', '--add', 'ann,bob', 'cat', '--remove', 'bob')).out).toContain(' 30,002 users')
  expect(new Set(parse((await run('segments', 'beta')).out).included)).toEqual(new Set([...users, 'ann', 'cat']))
  writeFileSync(file, 'user_id\nann')
  expect(await run('segment', 'pasted', '--users', file)).toMatchObject({
    out: 'Created pasted with 2 users.\n',
    err: expect.stringContaining('segments set pasted --remove "user_id"'),
  })
  expect((await run('segment', 'pasted', '--remove', 'user_id')).out).toBe('pasted includes 1 user.\n')
  writeFileSync(file, 'color;name\nred;Ann')
  expect(await run('segment', 'beta', '--users', file)).toMatchObject({
    code: 2,
    err: expect.stringContaining('column'),
  })
  expect(await run('segment', 'beta')).toMatchObject({ code: 2 })
  expect(await run('segment', 'new', '--remove', 'ann')).toMatchObject({ code: 1, out: '' })
  expect((await run('segment', 'new', '--add', 'ann')).out).toBe('Created new with 1 user.\n')
  await run('create', 'f', '--on')
  await run('rule', 'add', 'f', '--if', 'segment new', '--serve', 'off')
  expect((await run('eval', 'f', '--user', 'ann')).out).toMatch(/^value +false$/m)
  expect((await run('why', 'f', '-u', 'bob', '-c', '{"targetingKey":"ann"}')).out).toMatch(/^value +true$/m)
  expect((await run('segment', 'beta', '--delete')).out).toBe('Deleted beta.\n')
  expect(await run('segment', 'new', '--delete')).toMatchObject({ code: 1, err: expect.stringContaining('flags.f') })
  expect(await run('segment', 'new', '--delete', '--add', 'bob')).toMatchObject({ code: 2 })
})

test('rules are added with conditions such as "country in DE,AT", and removed by id', async () => {
  const { run, flag } = await createNodeToAsk()
  await run('create', 'f', '--on')
  await run('rule', 'add', 'f', '--if', 'country in DE,AT', '--serve', 'off', '--id', 'dach')
  await run('rule', 'add', 'f', '--if', 'plan eq pro', 'age gt 17', '--serve', 'on', '--id', 'pro', '--first')
  const country = { attribute: 'country', op: 'in', values: ['DE', 'AT'] }
  const both = {
    all: [
      { attribute: 'plan', op: 'eq', values: ['pro'] },
      { attribute: 'age', op: 'gt', values: [17] },
    ],
  }
  expect((await flag('f')).rules).toMatchObject([
    { id: 'pro', if: both },
    { id: 'dach', if: country },
  ])
  const why = await run('why', 'f', '--context', '{"country":"DE"}')
  expect(why.out).toMatch(/^Rule 2 +yes +country \(DE\) is one of DE, AT$/m)
  await run('rule', 'remove', 'f', 'pro')
  expect(parse((await run('rule', 'list', 'f')).out)).toMatchObject([{ id: 'dach' }])
  expect(await run('rule', 'remove', 'f', 'pro')).toMatchObject({
    code: 1,
    err: expect.stringContaining('no rule pro'),
  })
  expect((await run('rule', 'add', 'f', '--if', 'country', '--serve', 'on')).code).toBe(2)
})

test('hours serves the off variation outside a recurring time', async () => {
  const { run, flag } = await createNodeToAsk()
  await run('create', 'f', '--on')
  await run('rule', 'add', 'f', '--if', 'plan eq pro', '--serve', 'on', '--id', 'pro')
  const set = await run('hours', 'f', '09:00-17:00', '--days', 'mon,tue', '--time-zone', 'Europe/Berlin')
  expect(set).toMatchObject({
    out: 'f follows its rules mon,tue 09:00-17:00 Europe/Berlin.\ndefault: On: 2 rules, then everyone\n',
    code: 0,
  })
  const during = { days: ['mon', 'tue'], from: '09:00', to: '17:00', timeZone: 'Europe/Berlin' }
  const hours = { id: 'weekly-hours', if: { not: { during } }, serve: { variation: 'off' } }
  expect(await flag('f')).toMatchObject({ rules: [hours, { id: 'pro' }] })
  await run('hours', 'f', '9:00 \u2013 17:00', '--days', 'Mon, tuesday', '--time-zone', 'Europe/Berlin')
  expect(await flag('f')).toMatchObject({ rules: [hours, { id: 'pro' }] })
  await run('hours', 'f', '--days', 'fri-mon')
  expect(await flag('f')).toMatchObject({
    rules: [{ if: { not: { during: { days: ['fri', 'sat', 'sun', 'mon'] } } } }, {}],
  })
  for (const wrong of [['9-17'], ['--days', 'mo'], ['--days', 'mon-tue-wed']])
    expect(await run('hours', 'f', ...wrong)).toMatchObject({
      code: 2,
      err: expect.stringMatching(/^Expected (days|hours) like/),
    })
  expect((await run('hours', 'f')).code).toBe(2)
  await run('hours', 'f', '--always')
  expect(await flag('f')).toMatchObject({ rules: [{ id: 'pro' }] })
})

test('whatif lists the users who would get another value, and changes nothing', async () => {
  const { run, flag } = await createNodeToAsk()
  await run('create', 'f')
  const contexts = join(temporaryFolder(), 'contexts')
  writeFileSync(contexts, '{"targetingKey":"ann"}\n{"targetingKey":"bob"}\n')
  const preview = await run('whatif', 'f', 'enabled=true', '--contexts', contexts)
  expect(preview.out).toMatch(/^ann +false \(DISABLED\) +true/m)
  expect(preview.out).toContain('2 of 2 users would get another variation.')
  expect(await flag('f')).toMatchObject({ enabled: false })
})

test('why explains an evaluation in the past', async () => {
  const { run, flag } = await createNodeToAsk()
  await run('create', 'f', '--on')
  const { updatedAt } = await flag('f')
  await expect.poll(() => new Date().toISOString()).not.toBe(updatedAt)
  await run('off', 'f')
  expect((await run('eval', 'f')).out).toMatch(/^value +false$/m)
  expect((await run('eval', 'f', '--at', String(updatedAt))).out).toMatch(/^value +true$/m)
  const before = await run('why', 'f', '--at', new Date(Date.parse(String(updatedAt)) - 60_000).toISOString())
  expect(before).toMatchObject({ code: 1, err: expect.stringContaining('There is no flag "f"') })
  const longAgo = await run('why', 'f', '--at', '2020-01-01T00:00:00Z')
  expect(longAgo).toMatchObject({ code: 1, err: expect.stringContaining('does not go back far enough') })
})

test('apply changes the mesh to match the files, and diff fails until then', async () => {
  const { run, flag } = await createNodeToAsk()
  const folder = temporaryFolder()
  mkdirSync(join(folder, 'shop'))
  writeFileSync(join(folder, 'a.json'), JSON.stringify({ flags: [{ key: 'a', enabled: true }] }))
  writeFileSync(join(folder, 'shop/b.yaml'), 'key: b\n---\nkey: beta\nincluded: [ann]\n')
  expect(await run('diff', '-f', folder)).toMatchObject({ code: 2, out: expect.stringContaining('+ segment beta') })
  expect(await run('apply', '-f', folder, '--reason', 'from git')).toMatchObject({
    code: 0,
    out: 'Applied: 3 changed.\na in default: On for everyone\nb in default: Off\n',
  })
  expect((await run('diff', '-f', folder)).code).toBe(0)
  await run('create', 'stray')
  expect((await run('diff', '-f', folder)).code).toBe(0)
  expect((await run('diff', '-f', folder, '--prune')).out).toContain('- flag stray')
  expect((await run('apply', '-f', folder, '--prune')).out).toBe('Applied: 1 changed.\n')
  expect(await flag('stray')).toMatchObject({ code: 'FLAG_NOT_FOUND' })
  expect((await run('history', 'a')).out).toContain('from git')
})

test('apply --keep-unset keeps the switch, rules and environments that a file does not set', async () => {
  const { run, flag } = await createNodeToAsk()
  const file = join(temporaryFolder(), 'ops-switch.yaml')
  writeFileSync(file, 'key: ops-switch\nowner: payments\n')
  await run('apply', '-f', file, '--yes')
  await run('on', 'ops-switch')
  await run('rollout', 'ops-switch', '30', '-e', 'production')
  const { environments, fallthrough } = await flag('ops-switch')
  writeFileSync(file, 'key: ops-switch\nowner: checkout\n')
  expect((await run('diff', '-f', file, '--keep-unset')).out).not.toContain('production')
  await run('apply', '-f', file, '--yes', '--keep-unset')
  expect(await flag('ops-switch')).toMatchObject({ owner: 'checkout', enabled: true, environments, fallthrough })
  writeFileSync(file, 'key: ops-switch\nenvironments:\n  production:\n    enabled: false\n')
  await run('apply', '-f', file, '--yes', '--keep-unset')
  const production = { ...(environments as Record<string, object>).production, enabled: false }
  expect(await flag('ops-switch')).toMatchObject({ enabled: true, environments: { production } })
  expect((await run('diff', '-f', file)).out).toContain('enabled')
})

test('an error in a folder of files names the file, and nothing is written', async () => {
  const { run, flag } = await createNodeToAsk()
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'a.yaml'), 'key: a\n')
  writeFileSync(join(folder, 'b.yaml'), 'key: b\nfallthrough: { variation: none }\n')
  const { code, err } = await run('apply', '-f', folder)
  expect(code).toBe(1)
  expect(err).toContain(`${join(folder, 'b.yaml')}: b: fallthrough.variation: refers to the variation "none"`)
  expect(await flag('a')).toMatchObject({ code: 'FLAG_NOT_FOUND' })
  expect((await run('apply', '-f', join(folder, 'none'))).err).toContain('cannot be read')
})

test('an import with an outdated plan is rejected completely', async () => {
  const { as, flag } = await createNodeToAsk()
  const document = { flags: [{ key: 'a', enabled: true }, { key: 'b' }] }
  const { plan } = (await as(adminKey, 'POST', '/import?dryRun=true', document)).json as { plan: string }
  await as(adminKey, 'POST', '/flags', { key: 'b', description: 'by somebody else' })
  const rejected = await as(adminKey, 'POST', '/import', document, { 'if-match': `"${plan}"` })
  expect(rejected).toMatchObject({ status: 412, json: { code: 'VERSION_MISMATCH' } })
  expect(await flag('a')).toMatchObject({ code: 'FLAG_NOT_FOUND' })
  const again = (await as(adminKey, 'POST', '/import?dryRun=true', document)).json as { plan: string }
  expect((await as(adminKey, 'POST', '/import', document, { 'if-match': `"${again.plan}"` })).status).toBe(200)
})

test('a command finds a stored mesh by its profile, and only the owner can read the file with the key', async () => {
  const { run, env, urls } = await createMeshToAsk()
  const config = join(String(env.XDG_CONFIG_HOME), 'flags-mesh/config')
  expect(await run('login', `http://127.0.0.1:10,${urls[0]}`, '--name', 'home')).toMatchObject({ code: 0, err: '' })
  expect(statSync(config).mode & 0o777).toBe(0o600)
  delete env.FLAGS_URL
  delete env.FLAGS_API_KEY
  expect((await run('list')).code).toBe(0)
  expect((await run('list', '--profile', 'work')).err).toContain('There is no profile work, only home')
  expect((await run('profiles')).out).toMatch(/^\* +home +http/m)
  expect((await run('logout')).out).toContain('Deleted the profile home')
  expect((await run('profiles')).out).not.toContain('home')
  writeFileSync(config, '{')
  expect((await run('list')).err).toContain('Fix it, or delete it')
})

test('top shows who agrees, and how much each node does', async () => {
  const { run } = await createMeshToAsk(1)
  const { code, out } = await run('top', '--once')
  expect(code).toBe(0)
  expect(out).toMatch(/^node-1 +http.* alive .* \d+ MB +0$/m)
})

test('the command prints completions for a shell', async () => {
  const { run } = await createMeshToAsk()
  const printed = vi.spyOn(console, 'log').mockImplementation(() => undefined)
  const printedText = () => printed.mock.calls.splice(0).join('\n')
  expect((await run('completion', 'bash')).code).toBe(0)
  expect(printedText()).toContain('flags-mesh')
  await run('complete', '--', 'rol')
  expect(printedText()).toMatch(/^rollout\b.*^rollback\b/ms)
})

test('segments has subcommands, and still shows the segment that follows it', async () => {
  const { run } = await createMeshToAsk()
  expect((await run('segments', 'set', 'beta', '--add', 'ann')).out).toBe('Created beta with 1 user.\n')
  expect((await run('segments')).out).toContain('beta')
  expect((await run('segments', 'beta')).out).toBe((await run('segments', 'list', 'beta')).out)
  expect(JSON.parse((await run('segments', '--json')).out)).toMatchObject({ segments: [{ key: 'beta' }] })
  expect(JSON.parse((await run('segments', '-n', 'default', 'beta', '--json')).out)).toMatchObject({ key: 'beta' })
  expect((await run('segments', '-n', 'other')).out).not.toContain('beta')
})

test('a shell completes keys of flags and environments', async () => {
  const { run } = await createMeshToAsk()
  const printed = vi.spyOn(console, 'log').mockImplementation(() => undefined)
  const completed = async (...words: readonly string[]) => {
    expect((await run('complete', '--', ...words)).code).toBe(0)
    return printed.mock.calls.splice(0).flatMap(([line]) => String(line).split('\t', 1))
  }
  for (const key of ['new-cart', 'new-checkout', 'search']) await run('create', key)
  await run('environments', 'create', 'staging')
  expect(await completed('rollout', 'new-')).toEqual(['new-cart', 'new-checkout', ':4'])
  expect(await completed('on', '')).toEqual(expect.arrayContaining(['new-cart', 'search']))
  expect(await completed('on', 'search', '-e', '')).toEqual(['default', 'staging', ':4'])
  expect(await completed('create', 'new-')).toEqual([':4'])
})

testWith('bash', existsSync('/bin/bash'))('bash completes without the package bash-completion', async () => {
  const { run } = await createMeshToAsk()
  const printed = vi.spyOn(console, 'log').mockImplementation(() => undefined)
  await run('completion', 'bash')
  const script = `${printed.mock.calls.splice(0).join('\n')}
    flags-mesh() { printf 'rollout\\n:4\\n'; }
    COMP_WORDS=(flags-mesh roll) COMP_CWORD=1
    compopt() { :; }
    __flags_mesh_complete
    echo "\${COMPREPLY[@]}"`
  const { stdout, stderr } = spawnSync('/bin/bash', ['--norc', '--noprofile', '-c', script], { encoding: 'utf8' })
  expect({ stdout, stderr }).toEqual({ stdout: 'rollout\n', stderr: '' })
})

test('import reads the features of a running Unleash with a client token', async () => {
  const { run, flag } = await createNodeToAsk()
  const unleash = await startFakeNode(200, { version: 2, features: [{ name: 'f', enabled: true, strategies: [] }] })
  const taken = await run('import', '--from', `${unleash.url}/api/`, '--token', '*:production.abc')
  expect(taken).toMatchObject({ code: 0, err: 'f in default\n  Everyone gains the feature.\n' })
  expect(unleash.heard).toMatchObject([{ url: '/api/v1/health/live' }, { url: '/api/client/features' }])
  expect(await flag('f')).toMatchObject({ enabled: true, fallthrough: { variation: 'on' } })
  const rejecting = await startFakeNode(401, {})
  expect((await run('import', '--from', rejecting.url)).err).toContain('set --token to a client token')
  expect((await run('import')).code).toBe(2)
})

test('import reads all environments of a running Unleash with an admin token', async () => {
  const { run, flag } = await createNodeToAsk()
  const constraints = [{ contextName: 'team', operator: 'IN', values: ['a'] }]
  // The response format of Unleash 8.2: strategies have neither an environment nor a position, and segments have no
  // constraints.
  const strategies = [
    { id: '1', name: 'default', featureName: 'f' },
    { id: '2', name: 'default', featureName: 'f', segments: [7] },
  ]
  const exported = (environment: string) => ({
    features: [{ name: 'f', type: 'release', project: 'default', stale: false }],
    featureStrategies: environment === 'qa' ? strategies : [],
    featureEnvironments: [{ featureName: 'f', environment, enabled: environment === 'qa', variants: [] }],
    segments: [{ id: 7, name: 's' }],
    dependencies: [],
  })
  const unleash = await startFakeServer(({ url, body }) => {
    if (url === '/api/admin/environments')
      return [200, { environments: ['qa', 'live', 'old'].map((name) => ({ name, enabled: name !== 'old' })) }]
    if (url === '/api/admin/features-batch/export') return [200, exported(JSON.parse(body).environment)]
    if (url === '/api/admin/projects/default/features/f/environments/qa/strategies')
      return [200, strategies.map(({ id }) => ({ id, sortOrder: -id }))]
    return url === '/api/admin/segments' ? [200, { segments: [{ id: 7, name: 's', constraints }] }] : [403, {}]
  })
  const err = expect.stringMatching(/^warning: the import lacks the disabled environments old\nf in live/)
  expect(await run('import', '--from', unleash.url, '--token', '*:*.abc')).toMatchObject({ code: 0, err })
  expect(await flag('f')).toMatchObject({
    enabled: false,
    environments: {
      qa: { enabled: true, rules: [{ if: { segment: 'unleash:7' } }], fallthrough: { variation: 'on' } },
      live: { enabled: false },
    },
  })
})

test("list --for shows which flags a vendor's SDKs cannot evaluate, and rollout --algorithm avoids it", async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'split', '--on')
  await run('rollout', 'split', '10')
  const { out } = await run('list', '--for', 'flagd')
  expect(out).toBe(
    'FLAG   REASON\nsplit  its percentages use the algorithm "flags", and flagd has only "flagd" (approximated)\n',
  )
  await run('delete', 'split')
  await run('create', 'shared', '--on')
  await run('rollout', 'shared', '10', '--algorithm', 'flagd')
  expect((await run('list', '--for', 'flagd')).out).toBe('flagd clients receive all flags.\n')
})

test('contradictory and misspelled arguments are errors that name the argument', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'a', '--on')
  const issues: [argv: string[], code: number, message: string][] = [
    [['list', '--for', 'flagd', '--prefix', 'a'], 2, "'--for <format>' cannot be used with option '--prefix <text>'"],
    [['hours', 'a', '09:00'], 2, 'Expected hours like 09:00-17:00, not 09:00.'],
    [['hours', 'a', '09:00-17:00', '--always'], 2, '--always removes the hours'],
    [['protect', 'production', '--approvals', 'two'], 2, 'It must be a whole number'],
    [['protect', 'production', '--approvals', '2', '--remove'], 2, "cannot be used with option '--approvals <number>'"],
    [['keys', 'create', 'ci', '--role', 'read', '--rate-limit', '5k'], 2, 'It must be a whole number'],
  ]
  for (const [argv, code, message] of issues)
    expect(await run(...argv), argv.join(' ')).toMatchObject({ code, out: '', err: expect.stringContaining(message) })
  expect((await run('eval', 'a', '--at', 'noon')).err).toBe(
    'query.at: must be a date with time and zone, such as 2027-01-31T00:00:00Z.\n',
  )
})

test('a command that needs a newer node says so', async () => {
  const { run, env } = await createNodeToAsk()
  const problem = { code: 'NOT_FOUND', detail: 'There is no such route. GET /openapi.json lists all routes.' }
  env.FLAGS_URL = (await startFakeNode(404, problem)).url
  expect((await run('webhooks', 'test', 'a')).err).toBe(
    `${env.FLAGS_URL} does not support this command. Update the node, or correct FLAGS_URL.\n`,
  )
  const errors = [{ path: 'at', message: 'is not a known property' }]
  env.FLAGS_URL = (await startFakeNode(400, { code: 'MALFORMED', detail: 'at is not a known property.', errors })).url
  expect((await run('rollout', 'f', '5', '--at', '2099-01-01T00:00:00Z')).err).toContain('neither --at nor several')
})

test('export - writes to standard output', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'f')
  expect(await run('export', '-')).toEqual(await run('export'))
})
