import { expect, test } from 'vitest'
import { createNodeToAsk } from '../../cli/mesh-to-ask.ts'
import { adminKey } from '../../http/access-keys.ts'

test('a pattern rejects new flags and segments with other keys, in its namespace only', async () => {
  const { run, as } = await createNodeToAsk()
  const ask = async (...request: [method: 'POST' | 'PATCH' | 'PUT', path: string, body: object]) =>
    (await as(adminKey, ...request)).status
  await run('create', 'Old_Flag')
  expect((await run('key-pattern', '^[a-z]+(-[a-z0-9]+)*$')).out).toContain('Existing ones stay valid')
  expect((await run('key-pattern')).out).toContain('^[a-z]+(-[a-z0-9]+)*$')

  expect(await run('create', 'New_Flag')).toMatchObject({ code: 1, err: expect.stringContaining('must match ^[a-z]+') })
  expect(await ask('PUT', '/flags/New_Flag', {})).toBe(422)
  expect(await ask('POST', '/segments', { key: 'New_Segment' })).toBe(422)
  expect(await ask('POST', '/import', { flags: [{ key: 'new-1' }, { key: 'New_2' }] })).toBe(422)
  expect((await run('list')).out).not.toMatch(/new/i)
  expect(await ask('POST', '/import?dryRun=true', { flags: [{ key: 'New_2' }] })).toBe(422)
  const skipped = [{ path: 'flags[1].key', message: expect.stringContaining('must match ^[a-z]+') }]
  const partly = await as(adminKey, 'POST', '/import?skipInvalid=true', { flags: [{ key: 'new-1' }, { key: 'New_2' }] })
  expect(partly.json).toMatchObject({ flags: { created: 1 }, skipped })

  expect(await ask('PATCH', '/flags/Old_Flag', { enabled: true })).toBe(200)
  expect(await run('create', 'new-flag')).toMatchObject({ code: 0 })
  expect(await run('create', 'New_Flag', '-n', 'shop')).toMatchObject({ code: 0 })
  expect(await ask('PUT', '/key-patterns/default', { pattern: '(' })).toBe(422)
  expect(await run('key-pattern', '--remove')).toMatchObject({ code: 0 })
  expect(await run('create', 'New_Flag')).toMatchObject({ code: 0 })
  expect(await run('key-pattern', '--remove')).toMatchObject({ code: 1 })
})

test('a pattern that matches only a part of a key, or is for an unknown namespace, gets a warning', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'f')
  for (const pattern of ['[a-z-]+', '^[a-z-]+', 'web'])
    expect((await run('key-pattern', pattern)).err).toMatch(
      /^warning: the pattern also accepts keys that only match in part/,
    )
  for (const pattern of ['^[a-z-]+$', '^web-', '^web-.*']) expect((await run('key-pattern', pattern)).err).toBe('')
  expect((await run('key-pattern', '^[a-z]+$', '-n', 'shpo')).err).toBe(
    'warning: the namespace shpo has no flags: check the spelling\n',
  )
})
