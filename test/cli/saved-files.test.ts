// @module-tag heavy

import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { adminKey } from '../http/access-keys.ts'
import { createNodeToAsk } from './mesh-to-ask.ts'
import { temporaryFolder } from './temporary-folder.ts'

function fileWith(content: string | Buffer, name = 'users.csv'): string {
  const file = join(temporaryFolder(), name)
  writeFileSync(file, content)
  return file
}

async function segmentFrom(content: string | Buffer, ...options: string[]) {
  const { run, as } = await createNodeToAsk()
  const { code, err } = await run('segment', 'beta', '--users', fileWith(content), ...options)
  const { included } = (await as(adminKey, 'GET', '/segments/beta')).json as { included?: string[] }
  return { err, users: code === 0 ? included : undefined }
}

test.each([
  ['a title', 'Beta users\n\nuser_id,name\n1001,Ann\n', 'skipped 1 row above the header'],
  ['a title that is a name for users', 'Users;;\nname;user_id\nAnn;1001\n', 'skipped 1 row above'],
  ['comments', '# Exported: 2027-01-31\n# By: ann, bob\nuser_id,name\n1001,Ann\n# 1 row\n', 'skipped 2 rows above'],
  ['a sum', 'user_id,seats\n1001,4\nTotal,4\n', 'skipped the last row, because "Total" is the label of a sum'],
  ['a label in another column', 'company,user_id\nTotal,1001\n', '"1001" is in a row with the label "Total"'],
])('a report with %s contains only its users', async (_, content, warning) => {
  for (const options of [[], ['--column', 'user_id'], ['--column', 'User ID']])
    expect(await segmentFrom(content, ...options)).toEqual({ users: ['1001'], err: expect.stringContaining(warning) })
})

test('ids with decimals keep their text, with a warning', async () => {
  const content = 'user_id,name\n1001.0,Ann\n,Bob\n1003.0,Carl\n'
  const warning = expect.stringContaining('ids such as 1001.0 have decimals, so they do not match the user 1001')
  expect(await segmentFrom(content)).toEqual({ users: ['1001.0', '1003.0'], err: warning })
  expect((await segmentFrom(content, '--by', 'tenant')).err).toEqual(warning)
  expect((await segmentFrom('2.0\n2.1\n')).err).toBe('')
})

test('a list keeps the lines of its report as users, and a warning names all of them', async () => {
  expect(await segmentFrom('Beta users\n\nuser_id\nann\nTotal\n')).toEqual({
    users: ['Beta users', 'user_id', 'ann', 'Total'],
    err: expect.stringContaining('flags-mesh segments set beta --remove "Beta users" "user_id" "Total"'),
  })
})

test.each([
  ['an empty file', '', ['--column', 'email'], 'users.csv is empty.'],
  [
    'a missing column',
    'Report\nId,Name\n1,Ann\n',
    ['--column', 'email'],
    'no column "email". Its columns are Id, Name.',
  ],
  ['a table without a header', '1001,admin\n1002,user\n1003,admin\n', [], 'has several columns'],
  ['a workbook', Buffer.from('PK\x03\x04\xff', 'latin1'), [], 'save it as CSV'],
])('the error for %s names the cause', async (_, content, options, cause) => {
  expect(await segmentFrom(content, ...options)).toEqual({ users: undefined, err: expect.stringContaining(cause) })
})

test('empty lines do not change a saved audit log', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'a')
  const file = fileWith('', 'log.jsonl')
  await run('audit', 'export', file)
  appendFileSync(file, '\n \r\n')
  expect(await run('audit', 'verify', file)).toMatchObject({ code: 0 })
  appendFileSync(file, 'x\n')
  expect(await run('audit', 'verify', file)).toMatchObject({ code: 1 })
})

test.each([
  ['2027-03-04 09:00:00+00:00', '2027-03-04T09:00:00.000Z'],
  ['2027-03-04', '2027-03-04T00:00:00.000Z'],
  ['2027-03-04T09:00:00+01:00', '2027-03-04T09:00:00+01:00'],
  ['2027-03-04 09:00:00', undefined],
])('expectedUntil: %s is stored as %s', async (time, stored) => {
  const { run, flag } = await createNodeToAsk()
  const file = fileWith(`flags:\n- key: sale\n  expectedUntil: ${time}\n`, 'flags.yaml')
  await run('import', file)
  expect((await flag('sale')).expectedUntil).toBe(stored)
  expect((await run('diff', '-f', file)).code).toBe(stored ? 0 : 1)
  await run('create', 'other')
  await run('set', 'other', `expectedUntil=${time}`)
  expect((await flag('other')).expectedUntil).toBe(stored)
})

const withZeros = `flags:
  - { key: agent, enabled: true, rules: [{ if: { attribute: targetingKey, op: in, values: [007] }, serve: { variation: "on" } }], fallthrough: { variation: "off" } }
  - { key: office, type: json, variations: &places { a: { zips: [01067] } }, metadata: { room: 012 } }
  - { key: branch, type: json, variations: *places }
`

test.each([['import'], ['apply', '--yes', '-f']])(
  '%s keeps the stored form of a value with leading zeros, and names the clear forms',
  async (...command) => {
    const { run, as, flag } = await createNodeToAsk()
    const office = { type: 'json', variations: { a: { zips: ['01067'] } }, metadata: { room: 12 } }
    await as(adminKey, 'POST', '/flags', { key: 'office', ...office })
    const { out, err } = await run(...command, fileWith(withZeros, 'flags.yaml'))
    expect(await flag('office')).toMatchObject(office)
    expect(await flag('branch')).toMatchObject({ variations: { a: { zips: [1067] } } })
    expect(out + err).toMatch(
      /(?=.*office).*zips.* 01067 is read as a text.*: write "01067" for a text, or 1067 for a number/,
    )
    expect(out + err).toMatch(/(?=.*office).*room.* 012 is read as a number/)
    const isOn = async (user: string) => JSON.parse((await run('eval', 'agent', '-u', user, '--json')).out).value
    expect([await isOn('007'), await isOn('7')]).toEqual([true, false])
  },
)

test('an export without its segments is accepted with a warning, unless segments would be deleted', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'a')
  await run('segment', 'beta', '--add', 'ann', 'bob')
  const file = fileWith('', 'all.yaml')
  await run('export', file)
  const whole = readFileSync(file, 'utf8')
  const outcomeOf = async (...command: string[]) => {
    const { code, out, err } = await run(...command, file)
    return [code, out + err]
  }
  writeFileSync(file, whole.slice(0, whole.indexOf('segments:')))
  const warned = [0, expect.stringMatching(/the export ends before its segments/i)]
  expect([await outcomeOf('diff', '-f'), await outcomeOf('import')]).toEqual([warned, warned])
  const replacing = [
    ['apply', '--prune', '--yes', '-f'],
    ['import', '--mode', 'replace'],
  ]
  for (const command of replacing)
    expect(await outcomeOf(...command)).toEqual([1, expect.stringContaining('which would be deleted')])
  await run('segment', 'beta', '--delete')
  for (const command of replacing) expect(await outcomeOf(...command)).toEqual(warned)
  writeFileSync(file, whole.slice(0, whole.indexOf('- bob')))
  expect(await outcomeOf('import')).toEqual([1, expect.stringContaining('is incomplete')])
})

const steps = [2098, 2099].map((year) => `{date: ${year}-01-01T00:00:00Z, defaultRule: {variation: b}}`)

test.each([
  ['variations: {1.0: old, 2.0: new}\n  defaultRule: {variation: 1.0}', 'old'],
  [
    'variations: {01: a, 02: b}\n  targeting: [{query: country eq "FR", variation: 02}]\n  defaultRule: {variation: 01}',
    'b',
  ],
  ['variations: {control: a, test: b}\n  defaultRule: {percentage: {control: 100.0, test: 0}}', 'a'],
  [`variations: {a: x, b: y}\n  defaultRule: {variation: a}\n  scheduledRollout: [${steps}]`, 'x'],
])('the flag %j of GO Feature Flag is imported without a warning', async (definition, value) => {
  const { run } = await createNodeToAsk()
  const { out } = await run('import', fileWith(`f:\n  ${definition}\n`, 'goff.yaml'), '--json')
  expect(JSON.parse(out).warnings).toBeUndefined()
  expect(JSON.parse((await run('eval', 'f', '-u', 'ann', '-c', '{"country":"FR"}', '--json')).out).value).toBe(value)
})
