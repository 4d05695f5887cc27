import { expect, test } from 'vitest'
import { createMesh } from './scripted-mesh.ts'

const when = '--at 2099-01-05T09:00:00Z -e production'

test.each([
  [[], 'rollout pay 100', 'the flag will be off'],
  [['rollout pay 0 -e production', 'on pay -e production'], 'on pay', 'the flag will already be on'],
])('after %j, a scheduled "%s" warns that %s', async (setup, command, warning) => {
  const { run } = await createMesh('init production', 'create pay', ...setup)
  const { out, err } = await run(`${command} ${when}`)
  expect(out + err).toContain(warning)
})

test('a scheduled launch is listed with the releases', async () => {
  const { run } = await createMesh('init production', 'create pay', `on pay ${when}`)
  const { out, err } = await run(`rollout pay 50 ${when}`)
  expect(out + err).not.toContain('will reach no one')
  for (const command of ['rollouts', 'status'])
    expect((await run(command)).out).toMatch(/pay +production +Off +on from 2099/)
})
