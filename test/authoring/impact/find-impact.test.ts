import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { ImpactChange } from '../../../src/authoring/impact/impact.ts'
import { runAtOnce } from '../../../src/base/pauses/steps.ts'
import type { EvaluationContext, FlagDefinition } from '../../../src/evaluation/model/model.ts'
import { sameJson } from '../../../src/evaluation/model/values/same-json.ts'
import { importers } from '../../../src/features/importers.ts'
import { importVendorDocument, type VendorFormat } from '../../../src/formats/vendor-import.ts'
import { vendorFiles } from '../../support/generators/vendor-files.ts'
import { heavy } from '../../support/heavy.ts'
import { inputCount } from '../../support/input-count.ts'
import { attributeValues, comparisons, drawEdit, listedUsers, timesMs } from './arbitraries.ts'
import { compare, nowMs, type State } from './compare.ts'

const attributes = fc.record(
  Object.fromEntries(Object.entries(attributeValues).map(([name, all]) => [name, fc.constantFrom(...all)])),
)
const population = fc.sample(fc.noBias(attributes), 1_500).map((own, index) => ({
  context: {
    ...own,
    targetingKey: listedUsers[index % 16] ?? `user-${index}`,
    company: `company-${index % 7 < 1 ? index % 3 : index}`,
  },
  atMs: timesMs[index % timesMs.length] as number,
}))

/** Compares the impact with what nodes serve before and after. Returns whether it was complete. */
function checkImpact([old, next]: readonly State[]): boolean {
  const { before, after, impact } = compare(old as State, next as State)
  function findMove(key: string, context: EvaluationContext, atMs: number) {
    const [from, to] = [before, after].map((side) => side.find('default', 'default', key)?.evaluate(context, atMs))
    const isSame = from?.variation === to?.variation && sameJson(from?.value, to?.value)
    return isSame ? undefined : { from: from?.variation ?? null, to: to?.variation ?? null }
  }
  const holdsAt = ({ at, until }: ImpactChange, ms: number) =>
    !(at && ms < Date.parse(at)) && !(until && ms >= Date.parse(until))

  for (const { key, example, at, exampleAt = at, from, to, audience, share } of impact.changes) {
    const atMs = exampleAt ? Date.parse(exampleAt) : nowMs
    expect(findMove(key, JSON.parse(JSON.stringify(example)), atMs)).toEqual({ from, to })
    const user = /^user (\S+)$/.exec(audience)?.[1]
    if (user !== undefined) expect(String(example.targetingKey), audience).toBe(user.replaceAll('"', ''))
    if (audience !== 'everyone' || !impact.complete) continue
    const moved = population.filter(({ context }, index) => {
      const unlisted = share < 1 && { targetingKey: `user-${index}`, company: `org-${index}` }
      return sameJson(findMove(key, { ...context, ...unlisted }, atMs), { from, to })
    })
    // Five standard deviations, which is 0 for a share of 1.
    const tolerance = 5 * Math.sqrt((share * (1 - share)) / population.length)
    expect(Math.abs(moved.length / population.length - share)).toBeLessThanOrEqual(tolerance)
  }
  if (!impact.complete) return false

  for (const key of new Set([before, after].flatMap((side) => side.flags('default').map((flag) => flag.key)))) {
    const missed = population.find(({ context, atMs }) => {
      const move = findMove(key, context, atMs)
      return (
        move &&
        !impact.changes.some(
          (one) => one.key === key && one.from === move.from && one.to === move.to && holdsAt(one, atMs),
        )
      )
    })
    expect(missed, `a change of ${key} is missing`).toBeUndefined()
  }
  return true
}

function checkEdits(edits: fc.Arbitrary<readonly State[]>, count: number): number {
  let complete = 0
  const numRuns = inputCount(count)
  fc.assert(
    fc.property(edits, (states) => {
      complete += Number(checkImpact(states))
    }),
    { numRuns },
  )
  return complete / numRuns
}

test('every reported change is real, and a complete impact misses none', () => {
  expect(checkEdits(drawEdit(fc.oneof(...comparisons.values())), 200)).toBeGreaterThan(0.5)
})

test.each([...comparisons])('the same holds for several conditions with %s', heavy, (_, comparison) => {
  checkEdits(drawEdit(comparison), 5)
})

test.each(Object.keys(vendorFiles) as VendorFormat[])('the same holds for flags from %s', (format) => {
  const imported = fc
    .tuple(fc.constantFrom('DE', 'FR'), fc.integer({ min: 0, max: 100 }))
    .map(([country, percentage]) => {
      const file = vendorFiles[format]('f', country, percentage)
      return runAtOnce(importVendorDocument(importers, format, file, 'default')).document as State
    })
  const edits = fc
    .tuple(imported, imported, fc.oneof(...comparisons.values()), fc.nat(3))
    .map(([old, other, comparison, kind]) => {
      const [flag] = old.flags as [FlagDefinition]
      const { rules = [], variations } = flag
      const added = { if: comparison, serve: { variation: Object.keys(variations)[0] } }
      const edit = [{ enabled: false }, { rules: rules.slice(1) }, { rules: [added, ...rules] }][kind]
      return [old, edit ? { ...old, flags: [{ ...flag, ...edit }] } : other]
    })
  expect(checkEdits(edits, 50)).toBeGreaterThan(0.5)
})
