import { expect, test } from 'vitest'
import type { Json } from '../../../../src/evaluation/model/model.ts'
import type { ExportedFlagd } from '../../../../src/features/flagd/model/export-flagd.ts'
import { shareConditions } from '../../../../src/features/flagd/model/share-conditions.ts'
import { flagds } from './flagd-twin.ts'

const isPro: Json = { in: ['pro', { merge: [{ var: 'plan' }] }] }
const ids = Array.from({ length: 100 }, (_, index) => `user-${index}`)
const isStaff: Json = { in: [{ var: 'targetingKey' }, ids] }
const staff: Json = { $ref: 'segment-staff' }

function flagOf(condition: Json, evaluators: ExportedFlagd['evaluators'] = {}): ExportedFlagd {
  const targeting = { if: [condition, 'on'] }
  return {
    flag: { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'off', targeting },
    evaluators,
  }
}

/** Returns the flags as the document that providers receive. */
function documentOf(items: readonly ExportedFlagd[], isPython = false) {
  const work = shareConditions(new Map(items.map((item, index) => [`f${index}`, item])), isPython)
  let step = work.next()
  while (!step.done) step = work.next()
  const flags = Object.fromEntries([...step.value].map(([key, { flag }]) => [key, flag]))
  return { $evaluators: Object.assign({}, ...[...step.value.values()].map(({ evaluators }) => evaluators)), flags }
}

const users = [{ plan: 'pro' }, { plan: 'free' }, { targetingKey: 'user-1' }, { targetingKey: 'user-x' }]
const valuesOf = (document: object, key: string) => {
  const ask = flagds(document)
  return users.map((user) => (ask(key, user) as { value: unknown }).value)
}

test('flags refer to a condition that most of them have', () => {
  const all: Json = { and: [isPro, { in: ['DE', { merge: [{ var: 'country' }] }] }] }
  const document = documentOf([flagOf(isPro), ...Array.from({ length: 20 }, () => flagOf(all))])
  expect(document.$evaluators).toEqual({ 'condition-1': all })
  expect(document.flags.f1?.targeting).toEqual({ if: [{ $ref: 'condition-1' }, 'on'] })
  expect(valuesOf(document, 'f0')).toEqual([true, false, false, false])
  expect(flagds(document)('f1', { plan: 'pro', country: ['AT', 'DE'] })).toMatchObject({ value: true })
})

test('flags for Python refer to their whole targeting, and merge values without a list', () => {
  const document = documentOf([flagOf(staff, { 'segment-staff': isStaff }), ...Array(90).fill(flagOf(isPro))], true)
  const targeting = { if: [{ in: ['pro', { merge: { var: 'plan' } }] }, 'on'] }
  expect(document.$evaluators).toEqual({ 'condition-1': targeting })
  expect(document.flags.f1?.targeting).toEqual({ $ref: 'condition-1' })
  expect([valuesOf(document, 'f0'), valuesOf(document, 'f1')]).toEqual([
    [false, false, true, false],
    [true, false, false, false],
  ])
})

test('flags contain the segment that only a few of them use', () => {
  const others = Array.from({ length: 200 }, (_, index) => flagOf({ in: [`p${index}`, { merge: [{ var: 'plan' }] }] }))
  const condition: Json = { or: [isPro, staff] }
  const document = documentOf([...others, flagOf(condition, { 'segment-staff': isStaff })])
  expect(document.$evaluators).toEqual({})
  expect(valuesOf(document, 'f200')).toEqual([true, false, true, false])
})

test('flags refer to a segment that would make them too long for a message', () => {
  const long: Json = { in: [{ var: 'targetingKey' }, [...ids, 'x'.repeat(2_000_000)]] }
  const document = documentOf(Array.from({ length: 2 }, () => flagOf(staff, { 'segment-staff': long })))
  expect(Object.keys(document.$evaluators)).toEqual(['segment-staff'])
  expect(valuesOf(document, 'f0')).toEqual([false, false, true, false])
})
