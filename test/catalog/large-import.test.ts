import { setImmediate as turn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { registersAtOnceMax } from '../../src/base/limits.ts'
import { heavy } from '../support/heavy.ts'
import { changeBy, writeAs } from '../support/write-as.ts'
import { createTestMesh } from './testbed.ts'

/** Each flag has four registers: definition, switch, targeting, log. */
const flagsImported = 600
const turnsMin = (4 * flagsImported) / registersAtOnceMax

const documentOf = (value: string) => ({
  flags: Array.from({ length: flagsImported }, (_, i) => ({
    key: `flag-${i}`,
    type: 'string',
    variations: { on: value },
    enabled: true,
    fallthrough: { variation: 'on' },
    offVariation: 'on',
  })),
})

test('a large import takes effect atomically, while evaluations and switch-offs proceed', heavy, async () => {
  const [{ catalog, actor }] = createTestMesh(1).nodes as [ReturnType<typeof createTestMesh>['nodes'][0]]
  await catalog.importDocument(documentOf('old'), 'merge', 'default', writeAs(actor))

  await catalog.flags.create('default', { key: 'urgent', enabled: true }, writeAs(actor))
  const seen = new Map<string, Set<string>>()
  let [turns, done] = [0, false]
  const imported = catalog
    .write(changeBy(actor), (options) => catalog.importDocument(documentOf('new'), 'merge', 'default', options))
    .then(() => {
      done = true
    })
  await catalog.write({ ...changeBy(actor), kind: 'switch-off' }, (options) =>
    catalog.flags.patch('default', 'urgent', { enabled: false }, options),
  )
  expect(done).toBe(false)
  expect(catalog.ruleset.find('default', 'default', 'urgent')?.isOn(0)).toBe(false)
  while (!done) {
    const flags = catalog.ruleset.all('default', 'default').filter(({ key }) => key !== 'urgent')
    const values = new Set(flags.map((flag) => String(flag.evaluate({}, 0).value)))
    expect(values.size).toBe(1)
    seen.set(catalog.root(), new Set([...(seen.get(catalog.root()) ?? []), ...values]))
    turns++
    await turn()
  }
  await imported

  expect(turns).toBeGreaterThan(turnsMin)
  expect([...seen.values()].every((values) => values.size === 1)).toBe(true)
  expect(catalog.ruleset.find('default', 'default', 'flag-7')?.evaluate({}, 0).value).toBe('new')
  expect(catalog.ruleset.find('default', 'default', 'urgent')?.isOn(0)).toBe(false)
})

test(
  'a change during the preparation of a large import is not lost, and the final root equals that of the rules',
  heavy,
  async () => {
    const [{ catalog, rules, actor }] = createTestMesh(1).nodes as [ReturnType<typeof createTestMesh>['nodes'][0]]
    await catalog.importDocument(documentOf('old'), 'merge', 'default', writeAs(actor))
    const roots = new Set<string>()
    const stop = catalog.onChange(({ root }) => roots.add(root))
    const imported = catalog.importDocument(
      { flags: documentOf('x').flags.map(({ key }) => ({ key: `other-${key}` })) },
      'merge',
      'default',
      writeAs(actor),
    )
    for (let i = 0; i < 20; i++)
      await catalog.flags.patch('default', 'flag-0', { description: `edit ${i}` }, writeAs(actor))
    await imported
    stop()
    expect(catalog.flags.get('default', 'flag-0')?.description).toBe('edit 19')
    expect(catalog.ruleset.flags('default')).toHaveLength(2 * flagsImported)
    expect(roots.size).toBe(21)
    expect(catalog.root()).toBe(rules.root())
  },
)
