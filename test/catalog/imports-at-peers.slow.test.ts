// @module-tag heavy
import { expect, test, vi } from 'vitest'
import { createTestMesh, type TestNode } from './testbed.ts'

const ns = 'default'

/** Returns a valid document. Each edition renames the variations. */
const document = (edition: number, flags: number) => ({
  flags: Array.from({ length: flags }, (_, index) => ({
    key: `v${index}`,
    type: 'string',
    variations: { [`a${edition}`]: 'a', [`b${edition}`]: `edition ${edition}` },
    enabled: true,
    offVariation: `a${edition}`,
    fallthrough: { variation: `b${edition}` },
  })),
})

/** Collects all values that the flags of a node had at the same time. */
function observe({ catalog }: TestNode): Set<string> {
  const seen = new Set<string>()
  catalog.onChange(() => {
    const values = catalog.ruleset.all(ns, 'default').map((flag) => flag.evaluate({}, 0).value ?? flag.fault)
    seen.add([...new Set(values)].join(', '))
  })
  return seen
}

// Few flags arrive by gossip in several packets. Many flags arrive in frames, and are prepared first. With 1,100
// flags, the log has no room for all entries of an import.
test.each([
  { flags: 12, last: 3, frameMs: 0 },
  { flags: 160, last: 3, frameMs: 0 },
  { flags: 1_100, last: 2, frameMs: 0 },
  { flags: 160, last: 3, frameMs: 300 },
])(
  'imports change at peers as they do at their author: %j',
  async ({ flags, last, frameMs }) => {
    const mesh = createTestMesh(3, { frameMs })
    const [author, ...peers] = mesh.nodes as [TestNode, ...TestNode[]]
    const seen = peers.map(observe)
    const editions = Array.from({ length: last + 1 }, (_, edition) => edition)
    for (const edition of editions) await author.catalog.importDocument(document(edition, flags), 'merge', ns, author)
    await mesh.converged()
    for (const { catalog, rules } of mesh.nodes) await expect.poll(() => catalog.root()).toBe(rules.root())
    const allowed = ['', ...editions.map((edition) => `edition ${edition}`)]
    for (const values of seen) {
      expect([...values].filter((value) => !allowed.includes(value))).toEqual([])
      expect(values).toContain(`edition ${last}`)
    }
  },
  90_000,
)

test.each([
  ['nobody shows a part of an import', false],
  ['the others receive an import from the peer that has it', true],
])('%s if its author disappears', async (_, hasOne) => {
  const mesh = createTestMesh(3, { frameMs: 100 })
  const [author, b, c] = mesh.nodes as [TestNode, TestNode, TestNode]
  await author.catalog.importDocument(document(0, 400), 'merge', ns, author)
  await mesh.converged()
  const seen = [b, c].map(observe)
  const received = ({ rules }: TestNode) => rules.counters().sync_records_received ?? 0
  const before = received(b)
  mesh.links.cut(1, 2)
  await author.catalog.importDocument(document(1, 400), 'merge', ns, author)
  await vi.waitFor(() => expect(received(b)).toBeGreaterThan(before), { timeout: 20_000, interval: 1 })
  mesh.links.cut(0, 1)
  const offVariation = ({ catalog }: TestNode) => catalog.ruleset.flag(ns, 'v5')?.offVariation
  if (hasOne) await vi.waitFor(() => expect(offVariation(c)).toBe('a1'), { timeout: 20_000, interval: 1 })
  mesh.lose(0)
  mesh.links.restore(1, 2)
  // Changes of single flags do not wait.
  await b.catalog.flags.patch(ns, 'v3', { enabled: false }, b)
  await expect.poll(() => c.catalog.ruleset.flag(ns, 'v3')?.enabled, { interval: 1 }).toBe(false)
  await expect.poll(() => b.rules.root(), { timeout: 40_000 }).toBe(c.rules.root())
  const allowed = ['edition 0', 'edition 0, a', 'edition 1', 'edition 1, a']
  for (const values of seen) expect([...values].filter((value) => !allowed.includes(value))).toEqual([])
  for (const { catalog, rules } of [b, c]) await expect.poll(() => catalog.root()).toBe(rules.root())
  expect([b, c].map(offVariation)).toEqual(hasOne ? ['a1', 'a1'] : ['a0', 'a0'])
})
