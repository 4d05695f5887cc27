import { expect, test } from 'vitest'
import { createMesh, failure } from './scripted-mesh.ts'

/** Follows "Flags in git". Tests edit `pay` and `file`, and then call `merge`. */
async function startPipeline() {
  const mesh = await createMesh(
    'init staging production',
    'create pay',
    'create search',
    'rollout pay 50 -e production',
    'on pay search -e production',
  )
  await mesh.call('POST', '/segments', { key: 'beta', included: ['ann'] })
  const read = async () => JSON.parse((await mesh.run('export --json')).out)
  const file = await read()
  const merge = (...options: string[]) => mesh.apply(file, '--three-way', ...options)
  expect(await merge()).toMatchObject({ code: 0, out: expect.not.stringContaining('drift') })
  return { ...mesh, read, file, merge, pay: file.flags[0] }
}

test.each([
  'rollout search 5 -e production',
  'off search -e production',
  'off search -e production --at +2h',
  'release search --steps 5 100 --every 1h -e staging --yes',
  'segments set beta --add bob',
  'delete search --yes',
  'rename search seek',
  'create wallet',
])('a merge keeps `%s`, and lists it as drift', async (command) => {
  const { run, read, merge, pay } = await startPipeline()
  expect(await run(command)).toMatchObject({ code: 0 })
  const expected = await read()
  expected.flags[0].owner = pay.owner = 'checkout'
  for (const _ of ['first', 'repeated']) {
    const { code, out, err } = await merge('--prune')
    expect([code, out + err]).toEqual([0, expect.stringContaining('drift: ')])
    expect(await read()).toEqual(expected)
  }
})

test.each(['file', 'cluster'])('a conflict writes nothing until the %s is preferred', async (side) => {
  const { run, read, merge, pay } = await startPipeline()
  await run('set pay owner=cluster')
  const before = await read()
  Object.assign(pay, { owner: 'file', description: 'New' })
  expect(await merge()).toMatchObject(failure('"file" in the file, but "cluster" in the cluster'))
  expect(await read()).toEqual(before)
  await merge('--prefer', side)
  expect(await merge()).toMatchObject({ code: 0 })
  expect((await read()).flags[0]).toMatchObject({ owner: side, description: 'New' })
})

test('a file removes only what it has set', async () => {
  const { apply, call } = await createMesh('init production', 'create pay --owner ann', 'on pay -e production')
  await apply({ key: 'pay', tags: ['web'] }, '--three-way')
  expect((await call('GET', '/flags/pay')).json).toMatchObject({ tags: ['web'] })
  await apply({ key: 'pay' }, '--three-way')
  const { json } = await call('GET', '/flags/pay')
  expect(json).toMatchObject({ owner: 'ann', environments: { production: { enabled: true } } })
  expect(json).not.toHaveProperty('tags')
})

test('pruning a flag that somebody has changed is a conflict', async () => {
  const { run, read, merge, file } = await startPipeline()
  await run('rollout search 5 -e production')
  file.flags = []
  expect(await merge('--prune')).toMatchObject(failure('deleted in the file, but changed'))
  await merge('--prune', '--prefer', 'cluster')
  expect((await read()).flags).toMatchObject([{ key: 'search' }])
})

test('a read key can compare, but cannot write flags or the base', async () => {
  const { run, env, merge, pay } = await startPipeline()
  env.FLAGS_API_KEY = (await run('keys create reviews --role read')).out.trim()
  expect(await merge()).toMatchObject(failure('requires the role write'))
  pay.owner = 'checkout'
  expect(await merge('--dry-run')).toMatchObject({ code: 0, out: expect.stringContaining('~ flag pay') })
  expect(await merge()).toMatchObject(failure('requires the role write'))
})

test('the first apply keeps the steps and the guard of a release', async () => {
  const { apply, run } = await createMesh(
    'init production',
    'create f',
    'release f --steps 5 100 --guard error -e production --yes',
  )
  const before = await run('export')
  const applyAt = (rolloutPercentage: number) =>
    apply({ key: 'f', environments: { production: { enabled: true, rolloutPercentage } } }, '--three-way')
  expect([(await applyAt(50)).code, (await applyAt(5)).code]).toEqual([1, 0])
  expect(await run('export')).toEqual(before)
})
