// @module-tag heavy

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readConfig } from '../../src/config/config.ts'
import { adminKey } from '../http/access-keys.ts'
import { createTestbed } from '../http/testbed.ts'
import { createMeshToAsk } from './mesh-to-ask.ts'
import { temporaryFolder } from './temporary-folder.ts'

/*
 * Files and values of users that are easy to misread. `test/e2e/browser/inputs.test.ts` has those of the page.
 */
const inputs = join(import.meta.dirname, '../support/data/inputs')

const encodings: readonly [name: string, encode: (text: string) => Buffer][] = [
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-8 with a mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['UTF-16', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['big-endian UTF-16', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
  ['Windows line ends', (text) => Buffer.from(text.replaceAll('\n', '\r\n'))],
]

test.each([
  ['merge.yaml', ['first', 'second']],
  ['empty.yaml', ['empty']],
  ['goff-anchors.yaml', ['checkout']],
  ['two-documents.yaml', ['quick-search', 'shop-banner']],
  ['configmap.yaml', ['from-map']],
])('%s is read by import, apply and the API, in each encoding', async (file, keys) => {
  const text = readFileSync(join(inputs, file), 'utf8')
  const { run, beds } = await createMeshToAsk()
  const path = join(temporaryFolder(), file)
  for (const [index, [, encode]] of encodings.entries()) {
    writeFileSync(path, encode(text))
    if (index === 0) expect(await run('apply', '-f', path, '--yes')).toMatchObject({ code: 0 })
    const counts = new RegExp(`^flags +0 +0 +${keys.length} +0$`, 'm')
    expect(await run('import', path)).toMatchObject({ code: 0, out: expect.stringMatching(counts) })
    expect(await run('diff', '-f', path)).toMatchObject({ code: 0, out: expect.stringMatching(counts) })
    const headers = { 'content-type': 'application/yaml', 'x-api-key': adminKey }
    const sent = await beds[0]?.send('POST', '/import', encode(text), headers)
    expect(sent?.json).toMatchObject({ flags: { unchanged: keys.length } })
  }
  const exported = JSON.parse((await run('export')).out) as { flags: { key: string }[] }
  expect(exported.flags.map(({ key }) => key).sort()).toEqual(keys)
})

test.each([
  ['a flag', { $schema: 'http://127.0.0.1:8080/schema/flag.json', key: 'f', owner: 'web' }, { flags: { created: 1 } }],
  ['a segment', { key: 's', included: ['ann'] }, { segments: { created: 1 } }],
  ['a list of flags', [{ key: 'f' }, { key: 'g' }], { flags: { created: 2 } }],
])('%s without a document around it can be imported, as with apply', async (_what, body, report) => {
  const { run } = await createMeshToAsk()
  const path = join(temporaryFolder(), 'a.json')
  writeFileSync(path, JSON.stringify(body))
  expect(JSON.parse((await run('import', path, '--json')).out)).toMatchObject(report)
  expect(await run('diff', '-f', path)).toMatchObject({ code: 0 })
})

test('an empty percentage in a file does not release the flag to all users', async () => {
  const { run } = await createMeshToAsk()
  const path = join(temporaryFolder(), 'a.yaml')
  const settings = 'enabled: true, rolloutPercentage: '
  for (const flag of [`{key: f, ${settings}}`, `{key: f, environments: {qa: {${settings}}}}`]) {
    writeFileSync(path, `flags: [${flag}]`)
    for (const command of [['import'], ['apply', '--yes', '-f']])
      expect(await run(...command, path)).toMatchObject({ code: 1, err: expect.stringContaining('rolloutPercentage') })
  }
})

test('resources of Kubernetes are read as JSON, too', async () => {
  const { send } = await createTestbed()
  const document = { flags: { f: { state: 'ENABLED', variants: { on: true }, defaultVariant: 'on' } } }
  const configMap = { apiVersion: 'v1', kind: 'ConfigMap', data: { 'flags.yaml': JSON.stringify(document) } }
  const resource = { kind: 'FeatureFlag', spec: { flagSpec: { flags: { g: document.flags.f } } } }
  const list = { apiVersion: 'v1', kind: 'List', items: [configMap, resource] }
  expect((await send('POST', '/import', list)).json).toMatchObject({ format: 'flagd', flags: { created: 2 } })
})

test('long ids are rejected with the path and the solution, and other encodings with the cause', async () => {
  const { run } = await createMeshToAsk()
  const { send } = await createTestbed()
  const ids = readFileSync(join(inputs, 'ids.json'))
  const solution = expect.stringMatching(/flags\[0\]\.rules\[0\]\.if\.values\[0\].* use a string/s)
  expect(await run('import', join(inputs, 'ids.json'))).toMatchObject({ code: 1, err: solution })
  expect(await run('apply', '-f', join(inputs, 'ids.json'))).toMatchObject({ code: 1, err: solution })
  expect((await send('POST', '/import', ids)).json).toMatchObject({
    errors: [{ path: 'flags[0].rules[0].if.values[0]', message: expect.stringContaining('use a string') }],
  })
  const old = join(inputs, 'windows-1252.json')
  expect(await run('import', old)).toMatchObject({ code: 1, err: expect.stringContaining('is not UTF-8') })
  expect((await send('POST', '/import', readFileSync(old))).json).toMatchObject({ detail: 'The body is not UTF-8.' })
})

test.each([
  ['an empty file', 'a.yaml', '\n', 'is empty'],
  ['a mark of Markdown', 'a.yaml', '```yaml\nflags: []\n```\n', 'Remove the lines with ```'],
  ['a comment before JSON', 'a', '// exported\n{"flags": []}', 'Remove the comment'],
  ['a no-break space', 'a.yaml', 'flags:\n  - key:\u00a0a\n    owner: b\n', 'line 2 contains a no-break space'],
  [
    'another Kubernetes resource',
    'a.yaml',
    'apiVersion: v1\nkind: Secret\ndata: {}\n',
    'FeatureFlag or ConfigMap, not Secret',
  ],
  [
    'a time without a zone',
    'a.yaml',
    'flags: [{key: a, expectedUntil: 2027-01-31T09:00:00}]',
    'such as 2027-01-31T00:00:00Z',
  ],
])('a file with %s is rejected with the cause', async (_what, name, text, cause) => {
  const { run } = await createMeshToAsk()
  const path = join(temporaryFolder(), name)
  writeFileSync(path, text)
  expect(await run('import', path)).toMatchObject({ code: 1, err: expect.stringContaining(cause) })
})

test('a repeated name in JSON has a warning with the line if the values differ, and the last one counts', async () => {
  const { run } = await createMeshToAsk()
  const { send } = await createTestbed()
  const flag = '{"key": "f", "enabled": false,\n"enabled": true, "overrides": {"a": {"x": "on", "x": "on"}}}'
  const path = join(temporaryFolder(), 'a.json')
  const cause = expect.stringMatching(/[Ll]ine 2 repeats the name "enabled"/)
  writeFileSync(path, `{"flags": [${flag}]}`)
  expect(await run('diff', '-f', path)).toMatchObject({ code: 2, err: cause })
  expect(await run('apply', '--yes', '-f', path)).toMatchObject({ code: 0, err: cause })
  expect(await run('import', path)).toMatchObject({ code: 0, out: cause })
  const warnings = [{ code: 'NAME_REPEATED', message: cause }]
  expect((await send('POST', '/import', `{"flags": [${flag}]}`)).json).toMatchObject({ warnings })
  expect((await send('PUT', '/flags/f', flag)).json).toMatchObject({ enabled: true, warnings })
  const hook = '{"url": "https://a.example", "url": "https://b.example/größe", "events": ["flag.stale"]}'
  const added = await send('POST', '/hooks', hook)
  expect([added.status, added.headers['flags-warning']]).toEqual([
    201,
    expect.stringContaining('repeats the name "url"'),
  ])
  const evaluated = await send('POST', '/ofrep/v1/evaluate/flags/f', '{"context": {"a": 1, "a": 2}}')
  expect([evaluated.status, evaluated.headers['flags-warning']]).toEqual([200, undefined])
})

test('an empty document has the same error in all commands', async () => {
  const { run } = await createMeshToAsk()
  const { send } = await createTestbed()
  const path = join(temporaryFolder(), 'a.json')
  writeFileSync(path, '\ufeff\n')
  const err = `${path} is empty. Nothing was changed.\n`
  for (const command of [['import'], ['apply', '--yes', '-f'], ['diff', '-f']])
    expect(await run(...command, path)).toMatchObject({ code: 1, err })
  for (const type of ['application/json', 'application/yaml']) {
    const { json } = await send('POST', '/import', '', { 'content-type': type })
    expect(json).toMatchObject({ detail: 'The document is empty. Nothing was changed.' })
  }
})

test('an error recommends only what the command or the API has', async () => {
  const { run } = await createMeshToAsk()
  const { send } = await createTestbed()
  const flags = [{ key: 'f', offVariation: 'none' }]
  const path = join(temporaryFolder(), 'a.json')
  writeFileSync(path, JSON.stringify({ flags }))
  expect(await run('import', path)).toMatchObject({ code: 1, err: expect.stringContaining('add --skip-invalid.') })
  for (const command of [['import'], ['apply', '--yes', '-f'], ['diff', '-f']])
    expect((await run(...command, path)).err).not.toContain('skipInvalid')
  expect((await run('diff', '-f', path)).err).not.toContain('--skip-invalid')
  expect((await send('POST', '/import', { flags })).json).toMatchObject({
    detail: expect.stringContaining('skipInvalid=true'),
  })
})

test('blanks around a claim or a name are not part of it', async () => {
  const { run } = await createMeshToAsk()
  const allowed = await run('people', 'allow', 'groups = platform ', '--role', 'write')
  expect(allowed.out).toBe('Everyone with groups=platform has the role write.\n')
  await run('keys', 'create', ' shop ', '--role', 'read')
  const { keys } = JSON.parse((await run('keys', 'list', '--json')).out)
  expect(keys).toMatchObject([{ name: 'shop' }])
})

test('users can be a JSON list, and other JSON is rejected', async () => {
  const { run } = await createMeshToAsk()
  const path = join(temporaryFolder(), 'users.json')
  writeFileSync(path, '["ann", 175928847299117063, "ann"]')
  const { out } = await run('segment', 's', '--users', path, '--json')
  expect(JSON.parse(out)).toMatchObject({ included: ['ann', '175928847299117063'] })
  writeFileSync(path, '[{"id": "ann"}]')
  expect(await run('segment', 's', '--users', path)).toMatchObject({
    code: 2,
    err: expect.stringContaining('is not a JSON list of users. Save one user per line'),
  })
})

test('users can be a list in YAML or Markdown', async () => {
  const { run } = await createMeshToAsk()
  const path = join(temporaryFolder(), 'users')
  for (const text of ['- ann\n- "Acme, Inc."\n- -7\n', '  * ann\r\n\r\n  * "Acme, Inc."\r\n  * -7']) {
    writeFileSync(path, text)
    const { out } = await run('segment', 's', '--users', path, '--json')
    expect(JSON.parse(out)).toMatchObject({ included: ['ann', 'Acme, Inc.', '-7'] })
  }
})

test('an empty file of users empties a segment, as after an export without users', async () => {
  const { run } = await createMeshToAsk()
  const path = join(temporaryFolder(), 'none.csv')
  writeFileSync(path, '')
  await run('segment', 's', '--add', 'ann')
  const emptied = await run('segment', 's', '--users', path)
  expect(emptied).toMatchObject({ code: 0, out: expect.stringContaining('s includes 0 users.\nwarning: ') })
})

test('ids in braces are users, not JSON', async () => {
  const { run } = await createMeshToAsk()
  const path = join(temporaryFolder(), 'users.txt')
  writeFileSync(path, '{3f2504e0-4f89-11d3}\n{9a0c0305-e82c-3301}\n')
  expect((await run('segment', 's', '--users', path)).out).toBe('Created s with 2 users.\n')
})

test.each([
  [
    'line breaks in other cells',
    'user_id,address\r\n7,"Main St 1\nBerlin, DE"\r\n8,"a ""b""\n\n"\r\n9,x\r\n',
    ['7', '8', '9'],
  ],
  ['a quote that never closes', 'user_id,size\n7,"5\n8,6\n', ['7', '8']],
  ['ids as formulas, which keep zeros', 'user_id,name\n="007",a\n"=""008""",b\n', ['007', '008']],
  ['a first line for Excel', 'sep=;\r\nuser_id;name\r\n7;a\r\n', ['7']],
])('a table of users can have %s', async (_, text, included) => {
  const { run } = await createMeshToAsk()
  const path = join(temporaryFolder(), 'users.csv')
  writeFileSync(path, text)
  const { out } = await run('segment', 's', '--users', path, '--json')
  expect(JSON.parse(out)).toMatchObject({ included })
})

test('an id that a spreadsheet rounded has a warning', async () => {
  const { run } = await createMeshToAsk()
  const path = join(temporaryFolder(), 'users.csv')
  writeFileSync(path, '1.75929E+17\r\n')
  const err = expect.stringContaining('looks like a number that a spreadsheet rounded')
  expect(await run('segment', 's', '--users', path)).toMatchObject({ code: 0, err })
})

test.each([
  [
    'Beta users\n\nuser_id\nann\nbob\n',
    '"Beta users", "user_id" look like lines of a report, not users. Remove them: flags-mesh segments set s --remove "Beta users" "user_id"',
  ],
])('the header in the file %j has a warning', async (text, warning) => {
  const { run } = await createMeshToAsk()
  const path = join(temporaryFolder(), 'users.csv')
  writeFileSync(path, text)
  const err = `warning: ${warning}\n`
  expect(await run('segment', 's', '--users', path)).toMatchObject({ code: 0, err })
})

test.each([
  ['```\nann\nbob\n```\n', 'Remove the lines with ```'],
  ['{\\rtf1\\ansi ann}', 'it is RTF'],
])('the file %j is no list of users', async (text, cause) => {
  const { run } = await createMeshToAsk()
  const path = join(temporaryFolder(), 'users.csv')
  writeFileSync(path, text)
  expect(await run('segment', 's', '--users', path)).toMatchObject({ code: 2, err: expect.stringContaining(cause) })
})

test.each([
  ['a list', '[{"targetingKey": "a"},\n{"targetingKey": "b"}]', 2],
  ['lines with empty ones between them', '{"targetingKey": "a"}\r\n\r\n{"targetingKey": "b"}\r\n', 2],
  ['one formatted object', '{\n  "targetingKey": "a"\n}\n', 1],
  ['a repeated name', '[{"targetingKey": "a", "targetingKey": "b"}]', 1],
  ['texts', '["a"]', 'a context is an object'],
  ['a comma after the last one', '[{"targetingKey": "a"},\n]', 'line 1 has a comma after the last item'],
])('contexts in a file can be %s, or the error names the cause', async (_what, text, expected) => {
  const { run } = await createMeshToAsk()
  await run('create', 'f')
  const path = join(temporaryFolder(), 'contexts')
  writeFileSync(path, text)
  const { out, err } = await run('whatif', 'f', 'enabled=true', '--contexts', path)
  expect(out + err).toContain(typeof expected === 'number' ? `of ${expected} users would` : expected)
})

test('blanks on both sides of = are not part of a variation', async () => {
  const { run } = await createMeshToAsk()
  const { out } = await run('create', 'f', '--variation', 'red = #f00', 'blue= #00f', '--json')
  expect(JSON.parse(out)).toMatchObject({ variations: { red: '#f00', blue: ' #00f' } })
})

test.each([['import'], ['apply', '--yes', '--file']])(
  '%s ignores Kubernetes resources without flags, and names them',
  async (...command) => {
    const { run } = await createMeshToAsk()
    const path = join(temporaryFolder(), 'all.yaml')
    const flag = (kind: string) =>
      `apiVersion: core.openfeature.dev/v1beta1\nkind: ${kind}\nspec: {flagSpec: {flags: {a: {state: ENABLED, variants: {x: true}, defaultVariant: x}}}}`
    const others = [
      'apiVersion: core.openfeature.dev/v1beta1\nkind: FeatureFlagSource\nmetadata: {name: shop}',
      'apiVersion: v1\nkind: ConfigMap\ndata: {LOG_LEVEL: info}',
    ]
    for (const rejected of [others, [...others, flag('Featureflag')]]) {
      writeFileSync(path, rejected.join('\n---\n'))
      expect(await run(...command, path)).toMatchObject({ code: 1 })
    }
    writeFileSync(path, [...others, flag('FeatureFlag')].join('\n---\n'))
    const { code, out, err } = await run(...command, path)
    expect(code).toBe(0)
    expect(out + err).toMatch(/resource FeatureFlagSource "shop" was ignored.*resource ConfigMap was ignored/s)
    expect(await run('get', 'a')).toMatchObject({ code: 0 })
  },
)

test('apply ignores empty files in a folder', async () => {
  const { run } = await createMeshToAsk()
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'a.yaml'), 'key: a')
  writeFileSync(join(folder, 'b.yaml'), '')
  expect(await run('apply', '-f', folder, '--yes')).toMatchObject({ code: 0 })
})

test('a reason cannot add a row to the history', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'f')
  await run('on', 'f', '--reason', readFileSync(join(inputs, 'commit-message.txt'), 'utf8'))
  const { out } = await run('history', 'f')
  expect(out.trimEnd().split('\n')).toHaveLength(3)
  expect(out).toContain('(#12)\\n\\n2026')
})

test('a number flag with a text causes a warning', async () => {
  const { send } = await createTestbed()
  const variations = { small: '1.5', large: 10 }
  const flag = { key: 'size', type: 'number', variations, enabled: true, fallthrough: { variation: 'small' } }
  expect((await send('POST', '/flags', flag)).json).toMatchObject({
    warnings: [{ path: 'variations.small', code: 'VALUE_OF_OTHER_TYPE' }],
  })
})

test.each(['Zu\u0308rich', 'Acme\u00a0Inc.', 'DE\u200b'])(
  '%j in a rule or segment causes a warning',
  async (copied) => {
    const { send } = await createTestbed()
    const ruleFor = (value: string) => ({
      if: { attribute: 'a', op: 'in', values: [value] },
      serve: { variation: 'on' },
    })
    const flag = { key: 'f', fallthrough: { variation: 'off' }, rules: [ruleFor('Zürich'), ruleFor(copied)] }
    const warnings = (path: string) => [{ path, code: 'VALUE_LOOKS_DIFFERENT' }]
    expect((await send('POST', '/flags', flag)).json).toMatchObject({ warnings: warnings('rules[1].if') })
    const segment = await send('PUT', '/segments/s', { included: ['Zürich', copied] })
    expect(segment.json).toMatchObject({ warnings: warnings('included') })
  },
)

test('a YAML body without its media type is rejected with the name of the type', async () => {
  const { send } = await createTestbed()
  const form = { 'content-type': 'application/x-www-form-urlencoded' }
  const response = await send('POST', '/import', readFileSync(join(inputs, 'merge.yaml')), form)
  expect(response).toMatchObject({ status: 415, json: { detail: expect.stringContaining('application/yaml') } })
})

test('settings of env files may have quotes, other letter case and a comma at the end', () => {
  const env = {
    FLAGS_ADMIN_KEY: '"0123456789abcdef0123"\r',
    FLAGS_LOG_LEVEL: 'INFO',
    FLAGS_INSECURE: 'True',
    FLAGS_SEEDS: '10.0.0.1:7946,',
  }
  expect(readConfig([], env)).toMatchObject({
    adminKey: '0123456789abcdef0123',
    logLevel: 'info',
    seeds: [{ host: '10.0.0.1', port: 7946 }],
  })
})

test('a segment or rule that is too large is rejected with a solution', async () => {
  const { send } = await createTestbed()
  const ids = (count: number) => Array.from({ length: count }, (_, index) => `${index}`.padStart(36, '0'))
  const segment = await send('PUT', '/segments/s', { excluded: ids(26_000) })
  expect(segment.json).toMatchObject({ detail: expect.stringContaining('split it into several segments') })
  const larger = await send('PUT', '/segments/s', { included: ['x'.repeat(17_000_000)] })
  expect(larger.json).toMatchObject({ detail: expect.stringContaining('Split a segment into several') })
  const rule = { if: { attribute: 'account', op: 'in', values: ids(2_000) }, serve: { variation: 'on' } }
  const flag = await send('POST', '/flags', { key: 'f', rules: [rule] })
  expect(flag.json).toMatchObject({ detail: expect.stringContaining('to a segment') })
})

test('several segments, combined with "any", hold more ids than one', async () => {
  const { send } = await createTestbed()
  const ids = Array.from({ length: 50_000 }, (_, index) => `${index}`.padStart(36, '0'))
  const parts = [ids.slice(0, 25_000), ids.slice(25_000)]
  for (const [index, included] of parts.entries()) {
    expect(await send('PUT', `/segments/part-${index}`, { included })).toMatchObject({ status: 201 })
  }
  await send('PUT', '/segments/all', { if: { any: parts.map((_, index) => ({ segment: `part-${index}` })) } })
  const rules = [{ if: { segment: 'all' }, serve: { variation: 'on' } }]
  await send('POST', '/flags', { key: 'f', enabled: true, rules, fallthrough: { variation: 'off' } })
  const valueFor = async (id?: string) => (await send('GET', `/flags/f/evaluate?user_id=${id}`)).json
  expect(await valueFor(ids[0])).toMatchObject({ value: true })
  expect(await valueFor(ids.at(-1))).toMatchObject({ value: true })
  expect(await valueFor('50000')).toMatchObject({ value: false })
})

test('a time zone in a query string keeps its plus sign', async () => {
  const { send } = await createTestbed()
  const rule = { if: { attribute: 'at', op: 'after', values: ['2026-01-31'] }, serve: { variation: 'on' } }
  await send('POST', '/flags', { key: 'f', enabled: true, rules: [rule], fallthrough: { variation: 'off' } })
  const response = await send('GET', '/flags/f/evaluate?at=2026-02-01T00:00:00+02:00')
  expect(response.json).toMatchObject({ value: true })
})
