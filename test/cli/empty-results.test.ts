import { expect, test } from 'vitest'
import { createMesh } from './scripted-mesh.ts'

test.each(['list', 'rollouts', 'segments'])('an empty `%s` names its namespace and the others', async (command) => {
  const { run } = await createMesh('create tax -n billing')
  expect((await run(command)).out).toContain('Searched only the namespace default. Use -n to look in billing.')
})

test.each(['proposals', 'protect', 'freeze', 'stale', 'user ann', 'audit --key pay'])(
  'an empty `%s` says if a variable has narrowed it',
  async (command) => {
    const { run, env } = await createMesh('create tax -n billing')
    expect((await run(command)).out).not.toContain('Searched')
    env.FLAGS_NAMESPACE = 'shop'
    expect((await run(command)).out).toContain('Searched only the namespace shop. Use -n to look in billing.')
  },
)
