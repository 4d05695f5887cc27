import { expect, test } from 'vitest'
import type { Actor, Catalog } from '../../src/catalog/ports.ts'
import { pauseWith } from '../support/pause-with.ts'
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
