import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { adminKey } from '../http/access-keys.ts'
import { createNodeToAsk } from './mesh-to-ask.ts'
import { temporaryFolder } from './temporary-folder.ts'

test('apply --prune deletes nothing because of an empty file, and accepts an empty list', async () => {
  const { run, flag } = await createNodeToAsk()
  const folder = temporaryFolder()
  const shop = join(folder, 'shop.json')
  const apply = (content: string, ...options: string[]) => {
    writeFileSync(shop, content)
    return run('apply', '-f', folder, '--yes', ...options)
  }
  writeFileSync(join(folder, 'blog.json'), '{"key": "blog"}')
  await apply('{"key": "pay"}')

  expect(await apply('\n', '--prune')).toMatchObject({ code: 1, err: expect.stringContaining(`${shop} is empty`) })
  expect(await apply('')).toMatchObject({ code: 0 })
  expect(await flag('pay')).toMatchObject({ key: 'pay' })
  expect(await apply('{"flags": []}', '--prune')).toMatchObject({ code: 0 })
  expect(await flag('pay')).toMatchObject({ code: 'FLAG_NOT_FOUND' })
})

test('the second of two jobs with the same plan succeeds without a write', async () => {
  const { as } = await createNodeToAsk()
  const document = { flags: [{ key: 'pay', enabled: true }] }
  const { plan } = (await as(adminKey, 'POST', '/import?dryRun=true', document)).json as { plan: string }
  const apply = () => as(adminKey, 'POST', '/import', document, { 'if-match': `"${plan}"` })
  await apply()
  expect(await apply()).toMatchObject({ status: 200, json: { flags: { created: 0, updated: 0, unchanged: 1 } } })
  await as(adminKey, 'PATCH', '/flags/pay', { owner: 'web' })
  expect(await apply()).toMatchObject({ status: 412 })
})
