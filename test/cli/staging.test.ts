import { expect, test } from 'vitest'
import { createMeshToAsk } from './mesh-to-ask.ts'

test('only an explicit -e creates an override, which can then be promoted', async () => {
  const { run, env } = await createMeshToAsk(0)
  await run('init', 'staging', 'production', '--yes')
  env.FLAGS_ENVIRONMENT = 'staging'
  expect((await run('segments', 'set', 'beta', '--add', 'ann')).err).toContain('add -e staging')
  expect((await run('segments', 'set', 'beta', '--add', 'bob', '-e', 'staging')).out).toContain(
    'beta in staging includes 2 users',
  )
  expect((await run('segments', 'list', 'beta', '-e', 'staging')).out).toContain('bob')
  expect((await run('segments', 'promote', 'beta', '--dry-run')).out).toContain('bob')
  expect((await run('segments', 'list', 'beta')).out).not.toContain('bob')
  expect((await run('segments', 'promote', 'beta')).out).toContain('Promoted beta from staging')
  expect((await run('segments', 'list', 'beta')).out).toContain('bob')
})

test('ending an experiment with -e names the other environments in which it ends', async () => {
  const { run } = await createMeshToAsk(0)
  await run('init', 'staging', 'production', '--yes')
  await run('create', 'banner')
  await run('rollout', 'banner', '50', '-e', 'production')
  await run('experiment', 'banner', '--event', 'buy')
  expect((await run('experiment', 'banner', '--end', '-e', 'staging', '--dry-run')).err).toContain(
    'also ends it in production',
  )
})
