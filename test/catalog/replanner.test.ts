import { expect, test } from 'vitest'
import type { YieldEvery } from '../../src/base/pauses/steps.ts'
import { yieldEvery } from '../../src/base/pauses/yield-every.ts'
import { createTestMesh, type TestNode } from './testbed.ts'

/** Renames a flag while a peer turns it off in the given pause. Returns null if the rename has fewer pauses. */
async function isOnAfterRename(pause: number, environment: string) {
  const switched = (enabled: boolean) =>
    environment === 'default' ? { enabled } : { environments: { [environment]: { enabled } } }
  let switchOff: Promise<void> | undefined
  let remaining = Number.POSITIVE_INFINITY
  const runSteps: YieldEvery = async (steps) => {
    const result = await yieldEvery(steps)
    if (--remaining === 0) {
      switchOff = b.catalog.flags.patch('default', 'pay', switched(false), b).then(mesh.converged)
      await switchOff
    }
    return result
  }
  const mesh = createTestMesh(2, { runSteps })
  const [a, b] = mesh.nodes as [TestNode, TestNode]
  await a.catalog.flags.create('default', { key: 'pay', enabled: true, ...switched(true) }, a)
  await mesh.converged()
  remaining = pause
  await a.catalog.write(a, (options) => a.catalog.rename({ namespace: 'default', key: 'pay', to: 'payment' }, options))
  remaining = Number.POSITIVE_INFINITY
  if (switchOff === undefined) return null
  await switchOff
  await mesh.converged()
  // A running node does this by itself.
  if (a.catalog.stopSettler.isDue('default', 'pay')) await a.catalog.stopSettler.settle('default', 'pay', a.actor)
  return a.catalog.ruleset.find('default', environment, 'payment')?.isOn(Date.now())
}

test.each(['default', 'production'])(
  'a switch-off in %s that arrives while another node plans the rename of its flag stays in effect',
  async (environment) => {
    let pause = 1
    for (; ; pause++) {
      const isOn = await isOnAfterRename(pause, environment)
      if (isOn === null) break
      expect(isOn, `pause ${pause}`).toBe(false)
    }
    expect(pause).toBeGreaterThan(1)
  },
)
