import { expect, test } from 'vitest'
import type { Actor, Catalog } from '../../src/catalog/ports.ts'
import { heavy } from '../support/heavy.ts'
import { pauseWith } from '../support/pause-with.ts'
import type { TestNode } from './testbed.ts'
import { createTestMesh } from './testbed.ts'

const tick = () => new Promise<void>((resolve) => void setImmediate(resolve))

const flags = Array.from({ length: 40 }, (_, i) => ({ key: `flag-${i}`, description: 'wanted' }))
const all = [...flags, { key: 'new', description: 'wanted' }]
const several: Readonly<Record<string, (catalog: Catalog, actor: Actor) => Promise<unknown>>> = {
  'an import': (catalog, actor) => catalog.importDocument({ flags: all }, 'merge', 'default', { actor }),
  'a change of several flags': (catalog, actor) => {
    const revisions = all.map((flag) => {
      return {
        kind: 'flag',
        namespace: 'default',
        key: flag.key,
        revise: (held?: object) => ({ ...held, ...flag }),
      } as const
    })
    return catalog.applyBatch(revisions, { actor, change: 'updated' })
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
      await catalog.importDocument({ flags }, 'merge', 'default', { actor })
      mesh.holdDisks(true)
      const late = catalog.flags.patch('default', 'flag-0', { description: 'late' }, { actor })
      await expect(late).rejects.toMatchObject({ code: 'WRITE_UNCONFIRMED' })
      const result = write(catalog, actor).then(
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
  const place = { namespace: 'default', name: 'qa', startsOff: true }
  const create = () => catalog.environments.create(place, { actor, ifNoneMatch: '*' })
  const results = await Promise.allSettled([create(), create()])
  expect(results).toMatchObject([{ status: 'fulfilled' }, { reason: { code: 'VERSION_MISMATCH' } }])
})

test('a switch-off does not wait for an import that begins to require its flag', async () => {
  let pause = Promise.resolve()
  const mesh = createTestMesh(1, { runSteps: pauseWith(() => pause) })
  const [{ catalog, actor }] = mesh.nodes as [TestNode]
  await catalog.flags.create('default', { key: 'parent' }, { actor })
  const logging = Promise.withResolvers<void>()
  const resumed = Promise.withResolvers<void>()
  const onChange = () => {
    pause = resumed.promise
    logging.resolve()
  }
  const children = flags.map((flag) => ({ ...flag, prerequisites: [{ flag: 'parent', variations: ['on'] }] }))
  const imported = catalog.importDocument({ flags: children }, 'merge', 'default', { actor, onChange })
  await logging.promise
  const deleted = catalog.flags.remove('default', 'parent', { actor })
  await catalog.flags.patch('default', 'parent', { enabled: false }, { actor })
  resumed.resolve()
  await Promise.all([imported, expect(deleted).rejects.toMatchObject({ code: 'INVALID' })])
})
