import fc from 'fast-check'
import { expect, test } from 'vitest'
import { WritePolicies } from '../../../src/catalog/writes/policies.ts'
import type { EvaluationContext } from '../../../src/evaluation/model/model.ts'
import type { Ruleset } from '../../../src/evaluation/ruleset/ruleset.ts'
import { createWriteCheck } from '../../../src/features/approvals/write-check.ts'
import { context, documents } from '../../evaluation/arbitraries.ts'
import { rulesetOf } from '../../evaluation/testbed.ts'
import { inputCount } from '../../support/input-count.ts'

const numRuns = inputCount()
const production = { namespace: 'default', environment: 'production', approvals: 1, createdAt: '', createdBy: '' }
/** Before and after the steps of schedules. */
const times = [Date.UTC(2026, 3, 1), Date.UTC(2100, 0, 1)]

type Resources = readonly { readonly key?: string }[]

/** Replaces one property of each definition by that of another one with the same key. */
function withProperty(name: string, held: Resources, others: Resources): Resources {
  return held.map((one) => {
    const other = others.find(({ key }) => key === one.key)
    return other && name in other ? { ...one, [name]: (other as Record<string, unknown>)[name] } : one
  })
}

/** Returns the changes between two rulesets with the same keys. */
function changesBetween(before: Ruleset, after: Ruleset) {
  const changeOf = (kind: 'flag' | 'segment') => (next: { readonly key: string }) => {
    return { kind, namespace: 'default', key: next.key, before: before[kind]('default', next.key) ?? null, after: next }
  }
  return [...after.flags('default').map(changeOf('flag')), ...after.segments('default').map(changeOf('segment'))]
}

function responsesOf(ruleset: Ruleset, asked: EvaluationContext) {
  return ruleset.all('default', 'production').map((flag) => {
    return { key: flag.key, metadata: flag.metadata, found: times.map((nowMs) => flag.evaluate(asked, nowMs)) }
  })
}

/** Returns which answers are off, and which have an error. */
function outagesIn(responses: ReturnType<typeof responsesOf>) {
  return responses.map(({ found }) => found.map(({ reason }) => ['DISABLED', 'ERROR'].indexOf(reason)))
}

function servedBy(responses: ReturnType<typeof responsesOf>) {
  return responses.map(({ found, ...flag }) => ({
    ...flag,
    served: found.map(({ value, variation }) => [value, variation]),
  }))
}

const properties = [
  ...['description', 'metadata', 'variations', 'enabled', 'switchSchedule', 'environments'],
  ...['offVariation', 'overrides', 'rules', 'fallthrough', 'prerequisites', 'included', 'excluded', 'if'],
]

test('a change that needs no approval turns a flag off, or changes nothing that programs receive', () => {
  let free = 0
  fc.assert(
    fc.property(documents, documents, fc.constantFrom(...properties), context, (held, others, name, asked) => {
      const before = rulesetOf(held.flags, held.segments)
      const flags = withProperty(name, held.flags, others.flags)
      const after = rulesetOf(flags, withProperty(name, held.segments, others.segments))
      const protections = { of: () => [production] }
      const find = createWriteCheck(new WritePolicies(before, () => 0), protections).finder()
      if (changesBetween(before, after).some((change) => find(change).length > 0)) return
      const [then, now] = [responsesOf(before, asked), responsesOf(after, asked)]
      // Other flags can depend on a flag that is turned off. Nodes reject changes that break references.
      if (`${outagesIn(now)}` !== `${outagesIn(then)}`) return
      free++
      expect(servedBy(now)).toEqual(servedBy(then))
    }),
    { numRuns },
  )
  expect(free).toBeGreaterThan(numRuns / 10)
})
