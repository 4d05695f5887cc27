import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { RulesetUpdater } from '../../../src/catalog/visibility/ruleset-updater.ts'
import { parseFlag } from '../../../src/evaluation/compile/check/parse.ts'
import { createRuleset, type RegisterValue } from '../../../src/evaluation/ruleset/ruleset.ts'
import { created, stamp } from '../../evaluation/testbed.ts'
import { pauseWith } from '../../support/pause-with.ts'

/** Returns the registers of 300 flags. Each edition renames the variations. */
function edition(number: number): RegisterValue[] {
  return Array.from({ length: 300 }, (_, i) => {
    const [on, off] = [`on-${number}`, `off-${number}`]
    const variations = { [on]: number, [off]: 0 }
    const flag = {
      key: `f${i}`,
      type: 'number',
      variations,
      enabled: true,
      offVariation: off,
      fallthrough: { variation: on },
    }
    return created(parseFlag('default', flag), stamp(number))
  }).flat()
}

test('a large change is prepared with its own values, also if the next one arrives meanwhile', async () => {
  const ruleset = createRuleset()
  const registers = new Map<string, RegisterValue>()
  let [pauses, nextAt] = [0, Number.POSITIVE_INFINITY]
  const merge = (values: readonly RegisterValue[]) => {
    for (const value of values) registers.set(value.key, value)
    feed.takeRemote(values.map(({ key }) => key))
  }
  const feed = new RulesetUpdater({
    collection: { getLazy: (key) => registers.get(key) as never, root: () => `${registers.size}` },
    ruleset,
    yieldEvery: pauseWith(() => {
      if (++pauses === nextAt) merge(edition(2))
    }),
    now: () => ({ monotonicMs: 0, wallMs: 0 }),
    delay: async () => undefined,
  })
  const seen = new Set<string>()
  feed.changes.add(() => {
    const values = ruleset.all('default', 'default').map((flag) => flag.evaluate({}, 0).value ?? flag.fault)
    seen.add([...new Set(values)].join(', '))
  })
  // In the middle of the preparation.
  nextAt = 400
  merge(edition(1))
  await expect.poll(() => seen.has('2')).toBe(true)
  expect([...seen]).toEqual(['1', '2'])
})

test('the parts of a sync take effect together', async () => {
  const ruleset = createRuleset()
  const registers = new Map(edition(1).map((value) => [value.key, value]))
  const feed = new RulesetUpdater({
    collection: { getLazy: (key) => registers.get(key) as never, root: () => '0000' },
    ruleset,
    yieldEvery: pauseWith(() => undefined),
    now: () => ({ monotonicMs: 0, wallMs: 0 }),
    delay: async () => undefined,
  })
  const keys = [...registers.keys()]
  feed.takeSyncPart(keys.slice(0, 30))
  const flagsWhenActive = feed.activation()?.then(() => ruleset.size().flags)
  await setImmediate()
  feed.takeSyncPart(keys.slice(30))
  expect([ruleset.size().flags, keys.some((key) => feed.isActive(key))]).toEqual([0, false])
  feed.endSync()
  expect(await flagsWhenActive).toBe(300)
})
