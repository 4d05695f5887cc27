import { expect, test } from 'vitest'
import { createNodeToAsk } from './mesh-to-ask.ts'

test("a team's key needs no -n", async () => {
  const { run, env } = await createNodeToAsk()
  const key = await run('keys', 'create', 'team', '--role', 'write', '-n', 'shop')
  Object.assign(env, { FLAGS_API_KEY: key.out.trim() })
  const keys = ['a', 'b', 'c', 'd', 'e', 'f']
  for (const one of keys) await run('create', one)
  const lines = [
    'on a',
    'history a',
    'get a',
    'list',
    'rollouts',
    'stale',
    `delete ${keys.join(' ')} --yes`,
    'restore a',
  ]
  for (const line of lines)
    expect(await run(...line.split(' ')), line).toMatchObject({
      code: 0,
      err: expect.not.stringContaining('restricted'),
    })
})
