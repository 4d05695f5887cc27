import { expect, test } from 'vitest'
import { createMesh, failure } from './scripted-mesh.ts'

const init = 'init staging production'
const released = [init, 'create pay', 'on pay -e production']

test('a later namespace has the environments, and its flags are off there', async () => {
  const { run, value } = await createMesh(
    init,
    'environments create qa -n *',
    'environments create pr-1 --inherit -n *',
  )
  expect((await run('environments -n billing')).out).toBe('default\npr-1\nproduction\nqa\nstaging\n')
  await run('create prices --on -n billing')
  const values = ['production', 'qa', 'pr-1'].map((name) => value(`prices -n billing -e ${name}`))
  expect(await Promise.all(values)).toEqual([false, false, true])
  expect(await run('environments delete qa -n billing')).toMatchObject(failure('All namespaces share'))
  await run('environments delete qa')
  expect((await run('environments -n billing')).out).not.toContain('qa')
})

test('init shows its plan, changes no evaluation, and writes nothing when it is repeated', async () => {
  const { run, value } = await createMesh('create a --on', 'off a -e staging', 'create b --on -n billing')
  const values = () => Promise.all(['a -e staging', 'a -e production', 'b -n billing -e production'].map(value))
  expect((await run(`${init} --dry-run`)).out).toMatch(/2 namespaces.*production: new.* 2 flags \(2 on\)/s)
  expect(await run('on a')).toMatchObject({ code: 0 })
  await run(init)
  expect(await values()).toEqual([false, true, true])
  const log = await run('audit --json')
  expect(await run(init)).toMatchObject({ code: 0 })
  expect(await run('audit --json')).toEqual(log)
})

test.each([
  'on pay',
  'off pay',
  'off pay --hold',
  'off pay --at +1h',
  'rollout pay 0',
  'set pay offVariation=on',
  'target pay ann --serve off',
  'hours pay 09:00-17:00',
  'keys create pager --role alert --flag pay',
])('%s needs an environment that exists', async (line) => {
  const { run } = await createMesh(...released)
  const log = await run('audit --json')
  for (const options of ['', ' --environment prod'])
    expect(await run(line + options)).toMatchObject(failure('production, staging'))
  expect(await run('audit --json')).toEqual(log)
  expect(await run(`${line} --environment staging`)).toMatchObject({ code: 0 })
})

test('a key for one environment names it', async () => {
  const { run, env, value } = await createMesh(...released)
  env.FLAGS_API_KEY = JSON.parse((await run('keys create ci --role write --environment production --json')).out).secret
  expect(await run('off pay')).toMatchObject({ code: 0 })
  expect(await value('pay')).toBe(false)
})

test('a change of default leaves production as it is', async () => {
  const { value } = await createMesh(...released, 'on pay -e default', 'rollout pay 0 -e default')
  expect([await value('pay'), await value('pay -e production')]).toEqual([false, true])
})

test('a file changes only the environments that it names', async () => {
  const { apply, value } = await createMesh(...released)
  const inStaging = { key: 'pay', environments: { staging: { enabled: true } } }
  expect(await apply(inStaging)).toMatchObject({ code: 0 })
  expect(await apply({ key: 'pay', rolloutPercentage: 0 }, '--keep-unset')).toMatchObject(failure('production'))
  expect(await apply({ key: 'pay', enabled: true }, '--keep-unset')).toMatchObject(failure('needs an environment'))
  expect(await apply({ key: 'new', environments: { prod: {} } })).toMatchObject(failure('does not exist'))
  expect(await apply(inStaging, '--keep-unset')).toMatchObject({ code: 0 })
  expect([await value('pay -e staging'), await value('pay -e production')]).toEqual([true, true])
})

test('a freeze covers later namespaces, unless it names one', async () => {
  const { run } = await createMesh(init, 'freeze production --until +1d', 'freeze staging --until +1d -n shop')
  await run('create prices -n billing')
  expect(await run('on prices -n billing -e production')).toMatchObject(failure('frozen'))
  expect(await run('on prices -n billing -e staging')).toMatchObject({ code: 0 })
  expect((await run('freeze -n billing')).out).toMatch(/billing +production/)
  expect(await run('freeze prod --until +1d')).toMatchObject(failure('production, staging'))
  expect(await run('freeze production --remove -n billing')).toMatchObject(failure('in all namespaces'))
  expect(await run('freeze staging --remove')).toMatchObject(failure('It is in shop'))
  for (const place of ['production', 'staging -n shop']) await run(`freeze ${place} --remove`)
  expect((await run('freeze')).out).toBe('No environment is frozen.\n')
})

test('an alert from before init still turns production off', async () => {
  const { run, value, urls } = await createMesh('create pay --on')
  const { secret } = JSON.parse((await run('keys create pager --role alert --flag pay --json')).out)
  await run(init)
  await fetch(`${urls[0]}/alerts/${secret}`, { method: 'POST' })
  expect(await value('pay -e production')).toBe(false)
})
