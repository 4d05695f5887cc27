import fc from 'fast-check'
import type { SwimUpdate } from 'swim'
import { expect, test } from 'vitest'
import { createSwimNode } from '../../../src/mesh/membership/swim-node.ts'
import { replaces } from '../../../src/mesh/membership/update-precedence.ts'

const meta = { id: '00000000000000bb', url: '', left: false, name: 'b' }

test('an update replaces what a node holds of a member exactly where swim accepts it', () => {
  const update = fc.record({ state: fc.constantFrom(0, 1, 2), incarnation: fc.nat(3) })
  const accepted = new Set<boolean>()
  fc.assert(
    fc.property(fc.array(update, { minLength: 1, maxLength: 12 }), (updates) => {
      const swim = createSwimNode({
        local: { host: '10.0.0.1:1', incarnation: 1, meta },
        news: { take: () => [] },
        send() {},
        onPing() {},
      })
      swim.bootstrap([], () => undefined)
      const taken: SwimUpdate[] = []
      swim.on('update', (one: SwimUpdate) => taken.push(one))
      let held: Pick<SwimUpdate, 'state' | 'incarnation'> | undefined
      for (const { state, incarnation } of updates) {
        taken.length = 0
        swim.net.emit('update', { host: '10.0.0.2:1', state, incarnation, meta })
        const wins = replaces({ state, incarnation }, held)
        expect(taken).toHaveLength(wins ? 1 : 0)
        if (wins) held = { state, incarnation }
        accepted.add(wins)
      }
      swim.leave()
    }),
  )
  expect(accepted.size).toBe(2)
})
