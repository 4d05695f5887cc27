import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import * as limits from '../../src/base/limits.ts'
import { createBucketer } from '../../src/evaluation/compile/conditions/bucketing.ts'
import type { EvaluationContext } from '../../src/evaluation/model/model.ts'
import { vendorToDocument } from '../support/vendor-to-document.ts'
import { ownOperators } from './own-operators.ts'
import { evaluate } from './testbed.ts'

const read = (page: string) => readFileSync(new URL(`../../docs/${page}`, import.meta.url), 'utf8')
const text = read('reference/evaluation.md')

interface Example {
  readonly flag?: object
  readonly context?: EvaluationContext
  readonly answer?: object
  readonly flagd?: unknown
  readonly becomes?: object
}

const examples = [...(text + read('guides/importing.md')).matchAll(/```json\n([\s\S]*?)```/g)].map(
  ([, json]): Example => JSON.parse(json as string),
)
const evaluations = examples.filter(({ answer }) => answer)
const imports = examples.filter(({ becomes }) => becomes)
const rows = [...text.matchAll(/^\| `(\{.*\})` \| (\w+) \| `(\w+)` \|/gm)].map(([, context, variation, reason]) => [
  JSON.parse(context as string) as EvaluationContext,
  variation,
  reason,
])

test('the examples of the documentation return the documented results', () => {
  expect(evaluations.length).toBeGreaterThan(1)
  for (const { flag = {}, context = {}, answer } of evaluations) expect(evaluate(flag, context)).toEqual(answer)
  for (const { flagd, becomes } of imports)
    expect(vendorToDocument('flagd', flagd, 'default').document.flags).toEqual([becomes])
})

test('the first flag of the documentation answers the contexts in its table', () => {
  expect(rows).toHaveLength(4)
  const results = rows.map(([context]) => evaluate(evaluations[0]?.flag ?? {}, context as EvaluationContext))
  expect(results.map(({ variation, reason }) => [variation, reason])).toEqual(rows.map(([, ...result]) => result))
})

test('the documentation names every operator of our own', () => {
  expect(Object.keys(ownOperators).filter((op) => !text.includes(`\`${op}\``))).toEqual([])
})

test('the buckets and limits of the documentation are those in force', () => {
  const bucket = createBucketer('new-checkout')
  expect([bucket('user-1'), bucket('user-2')]).toEqual([9_248, 5_002])
  const named = [
    limits.flagBytesMax,
    limits.conditionsMax,
    limits.conditionDepthMax,
    limits.segmentBytesMax,
    limits.referenceDepthMax,
    limits.jsonLogicStepsMax,
    limits.evaluationStepsMax,
    limits.environmentsMax,
    limits.contextBytesMax,
    limits.contextAttributesMax,
    limits.contextDepthMax,
    limits.batchRequestsMax,
  ]
  const section = text.slice(text.indexOf('## Limits'))
  expect(named.filter((limit) => !section.includes(limit.toLocaleString('en')))).toEqual([])
})
