import { expect, test } from 'vitest'
import { parseFlag } from '../../../../src/evaluation/compile/check/parse.ts'
import type { FlagDefinition, Rollout } from '../../../../src/evaluation/model/model.ts'
import { vendorToDocument } from '../../../support/vendor-to-document.ts'
import { rulesetOf } from '../../testbed.ts'

const targeting = {
  fractional: [
    ['on', 1],
    ['off', 2],
  ],
}
const variants = { on: true, off: false }
const flags = { f: { state: 'ENABLED', variants, defaultVariant: 'off', targeting } }
const [sent] = vendorToDocument('flagd', { flags }, 'default').document.flags
const imported = parseFlag('default', sent)
const { rollout: thirds } = imported.fallthrough as { readonly rollout: Rollout }

function withWeight(weight: number): object {
  const weights = [
    { variation: 'on', weight },
    { variation: 'off', weight: 10_000 - weight },
  ]
  return { ...imported, fallthrough: { rollout: { ...thirds, weights } } }
}

/** Returns the users with the variation `on`. */
function usersWith(definition: object): ReadonlySet<string> {
  const flag = rulesetOf([definition]).find('default', 'default', 'f')
  const users = Array.from({ length: 5_000 }, (_, index) => `user-${index}`)
  return new Set(users.filter((targetingKey) => flag?.evaluate({ targetingKey }, 0).variation === 'on'))
}

test('an edited rollout of flagd has the selected percentage, and a larger one keeps its users', () => {
  expect(thirds.buckets).toBe(3)
  const before = usersWith(imported)
  for (const percentage of [10, 50, 90]) {
    const users = usersWith(parseFlag('default', withWeight(percentage * 100), imported))
    expect(Math.abs(users.size / 50 - percentage)).toBeLessThan(2)
    const [few, many] = users.size < before.size ? [users, before] : [before, users]
    expect(few.isSubsetOf(many)).toBe(true)
  }
})

test('other edits keep the parts of a rollout', () => {
  const coarse = parseFlag('default', withWeight(5_000))
  const rolloutOf = ({ fallthrough }: FlagDefinition) => fallthrough
  for (const held of [imported, coarse])
    expect(rolloutOf(parseFlag('default', { ...held, description: 'New' }, held))).toEqual(rolloutOf(held))
  const environments = { qa: { fallthrough: imported.fallthrough } }
  expect(parseFlag('default', { ...coarse, environments }, coarse).environments).toEqual(environments)
})
