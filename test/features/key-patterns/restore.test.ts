import { expect, test } from 'vitest'
import { createNodeToAsk } from '../../cli/mesh-to-ask.ts'

test('a deleted flag returns under a key that the pattern rejects for new flags', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'Old_Flag')
  await run('key-pattern', '^[a-z]+$')
  await run('delete', 'Old_Flag', '--yes')
  expect(await run('restore', 'Old_Flag')).toMatchObject({ code: 0 })
  expect(await run('create', 'New_Flag')).toMatchObject({ code: 1, err: expect.stringContaining('must match') })
})
