import { expect, test } from 'vitest'
import type { Catalog, WriteOptions } from '../../src/catalog/ports.ts'
import { heavy } from '../support/heavy.ts'
import { pauseWith } from '../support/pause-with.ts'
import { changeBy, writeAs } from '../support/write-as.ts'
import type { TestNode } from './testbed.ts'
import { createTestMesh } from './testbed.ts'

const tick = () => new Promise<void>((resolve) => void setImmediate(resolve))

const flags = Array.from({ length: 40 }, (_, i) => ({ key: `flag-${i}`, description: 'wanted' }))
const all = [...flags, { key: 'new', description: 'wanted' }]
const several: Readonly<Record<string, (catalog: Catalog, options: WriteOptions) => Promise<unknown>>> = {
  'an import': (catalog, options) => catalog.importDocument({ flags: all }, 'merge', 'default', options),
  'a change of several flags': (catalog, options) => {
    const revisions = all.map((flag) => {
      return {
        kind: 'flag',
        namespace: 'default',
        key: flag.key,
        revise: (held?: object) => ({ ...held, ...flag }),
      } as const
    })
    return catalog.applyBatch(revisions, { ...options, change: 'updated' })
  },
}

test.each(Object.entries(several))(
  '%s is complete or rejected if an unconfirmed write takes effect meanwhile',
  heavy,
  async (_, write) => {
    const results = new Set<string>()
    for (let ticks = 0; ticks < 420; ticks += 14) {
      const mesh = createTestMesh(1, { delay: tick, runSteps: pauseWith(tick) })
      const [{ catalog, actor }] = mesh.nodes as [(typeof mesh.nodes)[0]]
      await catalog.importDocument({ flags }, 'merge', 'default', writeAs(actor))
      mesh.holdDisks(true)
      const late = catalog.flags.patch('default', 'flag-0', { description: 'late' }, writeAs(actor))
      await expect(late).rejects.toMatchObject({ code: 'WRITE_UNCONFIRMED' })
      const result = catalog
        .write(changeBy(actor), (options) => write(catalog, options))
        .then(
          () => 'stored',
          ({ code }) => code,
        )
      for (let i = 0; i < ticks; i++) await tick()
      mesh.holdDisks(false)
      results.add(await result)
      if ((await result) === 'stored') expect(catalog.flags.get('default', 'flag-0')?.description).toBe('wanted')
    }
    expect(results).toContain('STORAGE_UNAVAILABLE')
  },
)

test('only one of two simultaneous writes creates a row that must be new', async () => {
  const [{ catalog, actor }] = createTestMesh(1).nodes as [TestNode]
  const table = catalog.table({ kind: 'hook', prefix: 'hook', read: (id) => id })
  const create = () =>
    catalog.write({ ...changeBy(actor), ifNoneMatch: '*' }, (options) => table.write('a', {}, {}, options))
  const results = await Promise.allSettled([create(), create()])
  expect(results).toMatchObject([{ status: 'fulfilled' }, { reason: { code: 'VERSION_MISMATCH' } }])
})

test('a switch-off does not wait for an import that begins to require its flag', async () => {
  let pause = Promise.resolve()
  const mesh = createTestMesh(1, { runSteps: pauseWith(() => pause) })
  const [{ catalog, actor }] = mesh.nodes as [TestNode]
  await catalog.flags.create('default', { key: 'parent' }, writeAs(actor))
  const resumed = Promise.withResolvers<void>()
  pause = resumed.promise
  const children = flags.map((flag) => ({ ...flag, prerequisites: [{ flag: 'parent', variations: ['on'] }] }))
  const change = changeBy(actor)
  const imported = catalog.write(change, (options) =>
    catalog.importDocument({ flags: children }, 'merge', 'default', options),
  )
  const deleted = catalog.write(change, (options) => catalog.flags.remove('default', 'parent', options))
  await tick()
  await catalog.write({ ...change, kind: 'switch-off' }, (options) =>
    catalog.flags.patch('default', 'parent', { enabled: false }, options),
  )
  resumed.resolve()
  await Promise.all([imported, expect(deleted).rejects.toMatchObject({ code: 'INVALID' })])
})
