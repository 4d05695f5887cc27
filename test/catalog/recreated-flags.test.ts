import { expect, test } from 'vitest'
import { createTestMesh, type TestNode } from './testbed.ts'

const ns = 'default'
const flag = { key: 'x', enabled: true, fallthrough: { variation: 'on' } }
const again = { ...flag, description: 'created again' }

/** Creates the flag again at node A, and changes the deleted one at node B, which does not see A. */
async function recreated(change: (b: TestNode) => Promise<unknown>) {
  const mesh = createTestMesh(3)
  const [a, b] = mesh.nodes as [TestNode, TestNode, TestNode]
  await a.catalog.flags.create(ns, flag, a)
  await mesh.converged()
  mesh.cut()
  await a.catalog.flags.remove(ns, 'x', a)
  await a.catalog.flags.create(ns, again, a)
  await change(b)
  mesh.heal()
  await mesh.converged()
  return { mesh, a }
}

const patch = (change: object) => (b: TestNode) => b.catalog.flags.patch(ns, 'x', change, b)
const remove = (b: TestNode) => b.catalog.flags.remove(ns, 'x', b)
const replace = (b: TestNode) => b.catalog.flags.put(ns, 'x', { ...flag, enabled: false }, b)
const [off, on] = [patch({ enabled: false }), patch({ enabled: true })]

// Only a switch-off outlives the deleted flag, because the author of the new one has not seen it.
test.each([
  ['turns it off and on', [off, on], true],
  ['turns it off, on and off', [off, on, off], false],
  ['changes the rules', [patch({ fallthrough: { variation: 'off' } })], true],
  ['changes the description', [patch({ description: 'outdated' })], true],
  ['deletes the flag', [remove], true],
  ['turns off and deletes the flag', [off, remove], false],
  ['replaces and deletes the flag', [replace, remove], false],
  ['replaces the flag', [replace], false],
])('a recreated flag keeps its settings if another node %s meanwhile', async (_, changes, enabled) => {
  const { mesh, a } = await recreated(async (b) => {
    for (const change of changes) await change(b)
  })
  for (const { catalog } of mesh.nodes) {
    expect(catalog.flags.get(ns, 'x')).toMatchObject({ ...again, enabled })
    expect(catalog.ruleset.flag(ns, 'x')).toEqual(a.catalog.ruleset.flag(ns, 'x'))
    expect(catalog.ruleset.all(ns, 'default').map((one) => one.evaluate({}, 0).value)).toEqual([enabled])
  }
  // Later changes apply.
  await a.catalog.flags.patch(ns, 'x', { enabled: !enabled }, a)
  await mesh.converged()
  for (const { catalog } of mesh.nodes) expect(catalog.flags.get(ns, 'x')?.enabled).toBe(!enabled)
})

test.each([false, true])(
  'a recreated segment keeps its users if the deleted one changes (deleted: %s)',
  async (isDeleted) => {
    const mesh = createTestMesh(2)
    const [a, b] = mesh.nodes as [TestNode, TestNode]
    await a.catalog.segments.create(ns, { key: 's', included: ['old'] }, a)
    await mesh.converged()
    mesh.cut()
    await a.catalog.segments.remove(ns, 's', a)
    await a.catalog.segments.create(ns, { key: 's', included: ['new'] }, a)
    await b.catalog.segments.patch(ns, 's', { included: ['old', 'outdated'] }, b)
    if (isDeleted) await b.catalog.segments.remove(ns, 's', b)
    mesh.heal()
    await mesh.converged()
    for (const { catalog } of mesh.nodes) expect(catalog.segments.get(ns, 's')?.included).toEqual(['new'])
  },
)
