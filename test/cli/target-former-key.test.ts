import { expect, test } from 'vitest'
import { createNodeToAsk } from './mesh-to-ask.ts'

test('a target for a former key keeps the targets that its environment inherits', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'pay', '--on')
  await run('target', 'pay', 'ann', '--serve', 'off')
  await run('rename', 'pay', 'wallet')
  expect(await run('target', 'pay', 'bob', '--serve', 'off', '-e', 'staging')).toMatchObject({ code: 0 })
  const { out } = await run('get', 'wallet', '--json')
  expect(JSON.parse(out).environments.staging.overrides).toEqual({ targetingKey: { ann: 'off', bob: 'off' } })
})
