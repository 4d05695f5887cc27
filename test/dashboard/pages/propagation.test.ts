import { expect, test, vi } from 'vitest'
import type { MeshView } from '../../../src/dashboard/api/types.ts'

vi.stubGlobal('document', Object.assign(new EventTarget(), { querySelector: () => null }))
const { mesh } = await import('../../../src/dashboard/state/mesh.ts')
const { arrivalText } = await import('../../../src/dashboard/state/propagation.ts')
vi.unstubAllGlobals()

test.each([
  ['a', 'dead', 'old', 'Saved on 2 of 3 nodes. c is down.'],
  ['b', 'dead', 'old', 'Saved on 2 of 3 nodes. c is down.'],
  ['c', 'alive', 'old', 'Saved on 2 of 3 nodes'],
  ['b', 'alive', 'new', 'Saved on 3 nodes'],
])('a write at a is counted once when %s reports that c is %s with the %s data', (self, state, root, text) => {
  const member = (id: string) => ({ id, name: id, address: id, state: 'alive', root: 'new', behindMs: 0 })
  const members = [member('a'), member('b'), { ...member('c'), state, root }]
  mesh.value = { self: { id: self }, ruleset: { root: self === 'c' ? root : 'new' }, members } as unknown as MeshView
  const write = { key: 'pay', namespace: 'default', version: '', tookMs: { here: 1, b: 5 }, of: 3, seen: undefined }
  expect(arrivalText(write)).toBe(text)
})
