import { expect, test } from 'vitest'
import { createTestMesh, type TestNode } from '../../catalog/testbed.ts'

const ns = 'default'
const keys = Array.from({ length: 30 }, (_, index) => `f${index}`)
const document = (edition: string) => ({
  flags: keys.map((key) => ({
    key,
    type: 'string',
    enabled: true,
    variations: { [`off-${edition}`]: 'off', [`on-${edition}`]: edition },
    offVariation: `off-${edition}`,
    fallthrough: { variation: `on-${edition}` },
  })),
})

// The new flags have older stamps than the import at the other node, so their records looked outdated there, and each
// took effect on its own. The simulator found it.
test('an import of deleted flags gives way to the new flags as a whole', async () => {
  const mesh = createTestMesh(2)
  const [a, b] = mesh.nodes as [TestNode, TestNode]
  await a.catalog.importDocument(document('first'), 'merge', ns, a)
  await mesh.converged()
  mesh.cut()
  for (const key of keys) await a.catalog.flags.remove(ns, key, a)
  await a.catalog.importDocument(document('new'), 'merge', ns, a)
  await b.catalog.importDocument(document('outdated'), 'merge', ns, b)
  const seen = new Set<string>()
  b.catalog.onChange(() => {
    const values = b.catalog.ruleset.all(ns, 'default').map((flag) => flag.fault || flag.evaluate({}, 0).value)
    seen.add([...new Set(values)].join(', '))
  })
  mesh.heal()
  await mesh.converged()
  await expect.poll(() => b.catalog.root()).toBe(b.rules.root())
  expect([...seen].filter((values) => values !== 'outdated')).toEqual(['new'])
})
