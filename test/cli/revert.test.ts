import { join } from 'node:path'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { completeSettings } from '../../src/authoring/edits/copy-settings.ts'
import type { FlagDefinition } from '../../src/evaluation/model/model.ts'
import { canBeOn } from '../../src/evaluation/model/stop.ts'
import { heavy } from '../support/heavy.ts'
import { inputCount } from '../support/input-count.ts'
import { createMesh, failure } from './scripted-mesh.ts'
import { temporaryFolder } from './temporary-folder.ts'

const setup = ['init staging production', 'environments create pr-1 --inherit']
const staged = { key: 'pay', environments: { staging: { enabled: true } } }
const launched = { key: 'pay', environments: { ...staged.environments, production: { enabled: true } } }

test.each(['on pay -e pr-1', 'off pay -e production', 'off pay -e production --hold', 'rename pay checkout'])(
  'reverting a launch turns it off after `%s`',
  async (command) => {
    const { apply, run, value } = await createMesh(...setup)
    await apply(launched, '--three-way')
    expect(await run(command)).toMatchObject({ code: 0 })
    const preview = await value('pay -e pr-1')
    expect(await apply(staged, '--three-way')).toMatchObject({ code: 0 })
    expect(await value('pay -e production')).toBe(false)
    expect(await value('pay -e staging')).toBe(true)
    expect(await value('pay -e pr-1')).toBe(preview)
  },
)

test('reverting a setting that someone has changed since is a conflict', async () => {
  const { apply, run } = await createMesh(...setup)
  await apply({ key: 'pay', environments: { production: { enabled: true, rolloutPercentage: 5 } } }, '--three-way')
  await run('rollout pay 50 -e production')
  expect(await apply({ key: 'pay' }, '--three-way')).toMatchObject(failure('have both changed'))
})

test('a launch gets the percentage that an earlier commit set at the top level', async () => {
  const { apply, value } = await createMesh(...setup)
  for (const file of [staged, { ...staged, rolloutPercentage: 0 }, { ...launched, rolloutPercentage: 0 }])
    expect(await apply(file, '--three-way')).toMatchObject({ code: 0 })
  expect(await value('pay -e production')).toBe(false)
})

test('a commit that named an environment with {} can be reverted', async () => {
  const { apply, value } = await createMesh(...setup, 'create pay', 'on pay -e production')
  await apply({ key: 'pay', rolloutPercentage: 0, environments: { production: {} } }, '--three-way')
  expect(await value('pay -e production')).toBe(false)
  await apply({ key: 'pay' }, '--three-way')
  expect(await value('pay -e production')).toBe(true)
})

test('the switch that a percentage implies causes no conflict', async () => {
  const { apply, value } = await createMesh()
  for (const enabled of [undefined, false, undefined]) {
    await apply({ key: 'pay', rolloutPercentage: 100, enabled }, '--three-way')
    expect(await value('pay')).toBe(enabled ?? true)
  }
  expect(await apply({ key: 'search' }, '--three-way', '--prune')).toMatchObject({ code: 0 })
})

test('a pipeline for one environment removes nothing from the others', async () => {
  const { apply, run, value, env } = await createMesh(...setup)
  await apply(launched, '--three-way')
  const { FLAGS_API_KEY } = env
  env.FLAGS_API_KEY = (await run('keys create ci --role write --environment staging')).out.trim()
  expect(await apply(staged, '--three-way')).toMatchObject({ code: 0 })
  env.FLAGS_API_KEY = FLAGS_API_KEY
  expect(await value('pay -e production')).toBe(true)
})

test('a flag that has left the files is reported until it is pruned', async () => {
  const { apply } = await createMesh(...setup, 'create manual')
  await apply({ flags: [launched, { key: 'search' }] }, '--three-way')
  expect((await apply({ key: 'search' }, '--three-way')).out).toContain('keeps flag pay, which earlier files had')
  await apply({ key: 'search' }, '--three-way', '--prune')
  expect((await apply({ key: 'search' }, '--three-way')).out).not.toContain('warning')
})

test.each([[[]], [['--prune']]])('a plain apply %j says which environments it keeps', async (options) => {
  const { apply, run, value } = await createMesh(...setup)
  await apply(staged)
  expect((await apply(staged, ...options)).out).not.toContain('warning')
  for (const environment of ['production', 'pr-1']) {
    await run(`on pay -e ${environment}`)
    const out = expect.stringContaining(`The environment ${environment} of the flag pay keeps its settings`)
    expect(await apply(staged, ...options)).toMatchObject({ code: 0, out })
    expect(await value(`pay -e ${environment}`)).toBe(true)
  }
})

test('replacing the flags with an export resets environments that inherit', async () => {
  const { run } = await createMesh(...setup, 'create pay')
  const file = join(temporaryFolder(), 'then.json')
  const before = await run('export')
  await run('export', file)
  for (const environment of ['production', 'pr-1']) await run(`on pay -e ${environment}`)
  await run('import --mode replace --yes', file)
  expect(await run('export')).toEqual(before)
})

test('the preview and the summary of an import name each namespace', async () => {
  const { run } = await createMesh('init production', 'create pay -n shop', 'create pay -n billing')
  const file = join(temporaryFolder(), 'then.json')
  expect((await run('export', file)).err).toMatch(/namespaces billing.* shop/)
  for (const namespace of ['shop', 'billing']) await run(`on pay -e production -n ${namespace}`)
  expect((await run('import --dry-run', file)).out).toMatch(
    /namespace billing:\n~ flag pay.*namespace shop:\n~ flag pay/s,
  )
  const { out } = await run('import', file)
  expect(out).toContain('Namespaces with changes: billing, shop')
  expect(out).toContain('pay (namespace billing) in production: Off')
})

type Mesh = Awaited<ReturnType<typeof createMesh>>

const environments = ['default', 'staging', 'production', 'pr-1']
const someOf = <Shape>(shape: { [Name in keyof Shape]: fc.Arbitrary<Shape[Name]> }) =>
  fc.record(shape, { requiredKeys: [] })
const variation = fc.constantFrom('on', 'off')
const settings = {
  enabled: fc.boolean(),
  switchSchedule: fc.boolean().map((enabled) => [{ at: '2099-01-01T00:00:00Z', enabled }]),
  rolloutPercentage: fc.constantFrom(0, 30, 100),
  overrides: variation.map((name) => ({ targetingKey: { ann: name } })),
  rules: fc.array(
    variation.map((name) => ({ if: { segment: 'beta' }, serve: { variation: name } })),
    { maxLength: 1 },
  ),
}
const flag = someOf({
  ...settings,
  owner: fc.constantFrom('web', 'apps'),
  environments: someOf({ staging: someOf(settings), production: someOf(settings), 'pr-1': someOf(settings) }),
})
const commit = fc.tuple(someOf({ pay: flag, search: flag }), fc.subarray(['ann', 'bob'])).map(([flags, included]) => ({
  flags: Object.entries(flags).map(([key, definition]) => ({
    key,
    // A top-level percentage only implies the switch of a new flag.
    ...('rolloutPercentage' in definition && { enabled: true }),
    ...definition,
    // After `init`, a file that changes the top-level switch has to name an environment.
    environments: { staging: {}, ...definition.environments },
  })),
  segments: [{ key: 'beta', included }],
}))

test.each([
  ['after', setup],
  ['before', []],
])('reverting random commits %s init restores the earlier results', heavy, async (_, commands) => {
  async function merge({ apply }: Mesh, files: object): Promise<void> {
    const { code, out, err } = await apply(files, '--three-way', '--prune')
    expect([code, out + err]).toEqual([0, expect.not.stringContaining('drift')])
  }
  async function readResults({ call }: Mesh) {
    const results = new Map<string, unknown>()
    const { flags } = (await call('GET', '/export')).json as { flags: FlagDefinition[] }
    for (const flag of flags)
      results.set(flag.key, [
        flag.owner,
        environments.map((name) => completeSettings(flag, name)).map((own) => canBeOn(own) && own),
      ])
    for (const key of ['pay', 'search'])
      for (const environment of environments)
        for (const user of ['ann', 'bob', 'eve']) {
          const path = `/flags/${key}/evaluate?environment=${environment}&user_id=${user}`
          results.set(path, ((await call('GET', path)).json as { value?: boolean }).value)
        }
    return results
  }
  await fc.assert(
    fc.asyncProperty(fc.array(commit, { minLength: 2, maxLength: 4 }), async (commits) => {
      const mesh = await createMesh(...commands)
      const history = []
      for (const files of commits) {
        await merge(mesh, files)
        history.push({ files, results: await readResults(mesh) })
      }
      for (const { files, results } of history.toReversed()) {
        await merge(mesh, files)
        expect(await readResults(mesh)).toEqual(results)
      }
    }),
    { numRuns: inputCount(15) },
  )
})
