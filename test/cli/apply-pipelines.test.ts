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
