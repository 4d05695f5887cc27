import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { reworded } from '../catalog/audit-log/reworded.ts'
import { adminKey } from '../http/access-keys.ts'
import { heavy } from '../support/heavy.ts'
import { livePeer } from '../support/in-memory/node-view.ts'
import { createMeshToAsk, createNodeToAsk } from './mesh-to-ask.ts'
import { temporaryFolder } from './temporary-folder.ts'

test('audit verify checks every live node, and succeeds if all logs are intact and equal', async () => {
  const { run, beds, urls } = await createMeshToAsk(1)
  const verified = await run('audit', 'verify')
  expect(verified).toMatchObject({ code: 0, err: '' })
  for (const url of urls) expect(verified.out).toContain(url)
  const response = JSON.parse((await run('audit', 'verify', '--json')).out)
  expect(response).toMatchObject({ intact: true, nodes: beds.map((_, i) => ({ id: `node-${i}`, entries: 0 })) })
  beds[0]?.node.members.push(livePeer({ name: 'node-9', state: 'dead' }))
  expect((await run('audit', 'verify')).err).toBe('warning: the log of node-9 was not checked: it is dead\n')
})

test('audit verify shows the period that it covers', async () => {
  const { run, beds } = await createMeshToAsk()
  await beds[0]?.as(adminKey, 'POST', '/flags', { key: 'f' })
  const { out } = await run('audit', 'verify')
  expect(out).toMatch(/DIGEST +FROM +TO\n.* (20\S+Z) +\1\n/)
})

test('audit verify fails if the logs of the nodes differ', async () => {
  const { run, beds } = await createMeshToAsk(1)
  await beds[1]?.as(adminKey, 'POST', '/flags', { key: 'f' })
  const verified = await run('audit', 'verify')
  expect(verified.code).toBe(1)
  expect(verified.err).toContain('audit logs differ')
})

test('audit verify names the entries that were changed in the file of a node', async () => {
  const { run, beds } = await createMeshToAsk()
  const [{ as, replica }] = beds as [(typeof beds)[number]]
  for (const description of ['one', 'two', 'three']) await as(adminKey, 'PUT', '/flags/f', { description })
  const changed = [...replica.records()].filter(({ key }) => key.startsWith('log|'))[1]
  Object.assign(changed ?? {}, { value: reworded(changed?.value ?? null, (text) => text.replace('two', 'six')) })
  const verified = await run('audit', 'verify')
  expect(verified.code).toBe(1)
  expect(verified.err).toMatch(/the entry before flag f [0-9a-f]{32} is missing or changed/)
})

test('a saved audit log stays verifiable, alone or with those before and after it', async () => {
  const { run, beds } = await createMeshToAsk()
  const [{ as }] = beds as [(typeof beds)[number]]
  const folder = temporaryFolder()
  const [january, year, edited, cut] = ['january', 'year', 'edited', 'cut'].map((name) => join(folder, name))
  for (const description of ['one', 'two']) await as(adminKey, 'PUT', '/flags/f', { description })
  expect(await run('audit', 'export', january as string)).toMatchObject({ code: 0 })
  for (const description of ['three', 'four']) await as(adminKey, 'PUT', '/flags/f', { description })
  await run('audit', 'export', year as string)
  const lines = readFileSync(year as string, 'utf8')
    .split('\n')
    .slice(0, -1)
  expect(JSON.parse(lines[0] as string)).toMatchObject({ change: 'created', key: 'f', after: { description: 'one' } })

  const verified = await run('audit', 'verify', january as string, year as string)
  expect(verified).toMatchObject({ code: 0, out: expect.stringMatching(/^4 entries from 20.* unchanged/) })
  writeFileSync(edited as string, lines.join('\n').replace('"three"', '"tree"'))
  expect((await run('audit', 'verify', edited as string)).err).toContain(`${edited}:3: the line was changed`)
  writeFileSync(cut as string, lines.filter((_, index) => index !== 2).join('\n'))
  const gap = await run('audit', 'verify', cut as string)
  expect(gap).toMatchObject({ code: 1, err: expect.stringContaining('the entry before flag f') })
  writeFileSync(cut as string, `${lines.slice(0, 3).join('\n')}\n`)
  const short = await run('audit', 'verify', cut as string)
  expect(short).toMatchObject({
    code: 1,
    err: expect.stringContaining(`${cut}:3: entries are missing after this line`),
  })
  // Also if another file has the missing entry.
  expect(await run('audit', 'verify', cut as string, year as string)).toMatchObject({ code: 1 })
  expect(await run('audit', 'verify', '/dev/null')).toMatchObject({
    code: 1,
    err: expect.stringContaining('no audit log entries'),
  })
  expect(await run('audit', 'verify', join(folder, 'none'))).toMatchObject({ code: 1 })
})

test('a saved audit log is rejected without any one of its lines, also within a write of several flags', async () => {
  const { run, beds } = await createMeshToAsk()
  const [{ as }] = beds as [(typeof beds)[number]]
  const importing = (keys: string) => as(adminKey, 'POST', '/import', { flags: [...keys].map((key) => ({ key })) })
  for (const keys of ['abc', 'def', 'g']) await importing(keys)
  const lines = (await as(adminKey, 'GET', '/audit/export')).text.split('\n').slice(0, -1)
  const file = join(temporaryFolder(), 'log.jsonl')
  const verify = async (kept: readonly string[]) => {
    writeFileSync(file, kept.join('\n'))
    return (await run('audit', 'verify', file)).code
  }
  expect([lines.length, await verify(lines)]).toEqual([7, 0])
  for (const index of lines.keys()) expect(await verify(lines.toSpliced(index, 1)), `line ${index}`).toBe(1)
  // Each entry states the size of its write, which also protects the files of earlier releases.
  const earlier = lines.map((line) => JSON.stringify(JSON.parse(line)))
  for (const index of [3, 4, 5]) expect(await verify(earlier.toSpliced(index, 1)), `line ${index}`).toBe(1)
})

test('a log that was saved by an earlier release is accepted, with a warning that its end is not checked', async () => {
  const { run, beds } = await createMeshToAsk()
  const [{ as, url }] = beds as [(typeof beds)[number]]
  await as(adminKey, 'PUT', '/flags/f', {})
  const file = join(temporaryFolder(), 'earlier')
  const saved = await fetch(`${url}/audit/export`, { headers: { 'x-api-key': adminKey } })
  writeFileSync(file, (await saved.text()).replace(/^\{\s+/gm, '{').replace(/[ \t]+\}$/gm, '}'))
  const verified = await run('audit', 'verify', file)
  expect(verified).toMatchObject({ code: 0, err: expect.stringContaining('later entries may be missing') })
})

test('audit, history and rollback show and undo a change', async () => {
  const { run, beds } = await createMeshToAsk()
  const [{ as }] = beds as [(typeof beds)[number]]
  const first = (await as(adminKey, 'POST', '/flags', { key: 'f', description: 'one' })).json as { version: string }
  await as(adminKey, 'PATCH', '/flags/f', { description: 'two' })
  expect((await run('history', 'f')).out).toContain(first.version)
  const back = await run('rollback', 'f', first.version, '--reason', 'two was wrong')
  expect(back).toMatchObject({ code: 0, err: 'Nobody is affected, now or later.\n' })
  expect((await as(adminKey, 'GET', '/flags/f')).json).toMatchObject({ description: 'one' })
  const audit = await run('audit', '--key', 'f', '--limit', '1')
  expect(audit.out).toContain('two was wrong')
  expect(audit.out.trim().split('\n')).toHaveLength(2)
  expect((await run('rollback', 'f', 'nothing')).code).toBe(1)
})

test('audit lists the requested number of changes over several pages', heavy, async () => {
  const { run, beds } = await createMeshToAsk()
  const [{ as }] = beds as [(typeof beds)[number]]
  const flags = Array.from({ length: 450 }, (_, i) => ({ key: `f${i}` }))
  await as(adminKey, 'POST', '/import', { flags })
  const listed = async (limit: string) => JSON.parse((await run('audit', '--limit', limit, '--json')).out).entries
  expect(new Set((await listed('100000')).map(({ key }: { key: string }) => key)).size).toBe(450)
  expect(await listed('201')).toHaveLength(201)
  const newest = await run('audit')
  expect(newest.out.trim().split('\n')).toHaveLength(101)
  expect(newest.err).toContain('these are the newest 100 changes')
  expect((await run('audit', '--limit', '450')).err).toBe('')
  expect(await run('audit', '--limit', 'x')).toMatchObject({ code: 2 })
})

test('a key is created, listed and revoked, and only its secret is written to the output', async () => {
  const { run, beds } = await createMeshToAsk()
  const [{ as }] = beds as [(typeof beds)[number]]
  const made = await run('keys', 'create', 'ci', '--role', 'write', '-n', 'a', 'b', '--rate-limit', '5')
  expect(made.code).toBe(0)
  const secret = made.out.trim()
  expect((await as(secret, 'GET', '/flags?namespace=a')).status).toBe(200)
  const [key] = JSON.parse((await run('keys', 'list', '--json')).out).keys
  expect(key).toMatchObject({ name: 'ci', role: 'write', namespaces: ['a', 'b'], rateLimit: 5 })
  expect((await run('keys', 'list')).out).toContain(key.id)
  expect((await run('keys', 'revoke', key.id)).code).toBe(0)
  expect((await as(secret, 'GET', '/flags?namespace=a')).status).toBe(401)
  expect((await run('keys', 'revoke', key.id)).code).toBe(1)
  expect((await run('keys', 'create', 'ci')).code).toBe(2)
  expect((await run('keys', 'create', 'ci', '--role', 'owner')).code).toBe(2)
})

test('the history says that it shows only the newest versions', heavy, async () => {
  const { run, as } = await createNodeToAsk()
  await run('create', 'f')
  for (let i = 0; i < 199; i++) await as(adminKey, 'PATCH', '/flags/f', { enabled: i % 2 === 0 })
  const { out, err } = await run('history', 'f')
  expect(out.trimEnd().split('\n')).toHaveLength(201)
  expect(err).toContain('newest 200 versions: flags-mesh audit --key f --limit 1000 has more')
})

test('the history shows which rule was added or changed', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'f')
  for (const country of ['DE', 'AT']) await run('rule', 'add', 'f', '--if', `country eq ${country}`, '--serve', 'on')
  expect((await run('history', 'f')).out).toContain('Added rule 2: if country is "AT", serve on')
})
