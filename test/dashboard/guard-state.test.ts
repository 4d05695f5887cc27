import { expect, test } from 'vitest'
import { guardState } from '../../src/features/experiments/page/guard-state.ts'

const guard = { event: 'error', against: 'off', variation: 'on', needed: 100, fires: false }

test.each([
  ['no event', { evidence: 1, served: { n: 0, x: 0 }, control: { n: 0, x: 0 } }, 'No error event received yet', 'warn'],
  ['users without events', { evidence: 1, served: { n: 9, x: 0 }, control: { n: 9, x: 0 } }, 'No error event', 'warn'],
  ['no evidence', { evidence: 1, served: { n: 602, x: 3 }, control: { n: 602, x: 3 } }, 'after 1,204 users', ''],
  ['evidence', { evidence: 10, served: { n: 99, x: 9 }, control: { n: 99, x: 1 } }, '50% of the required evidence', ''],
  ['harm', { evidence: 100, fires: true, served: { n: 99, x: 90 }, control: { n: 99, x: 1 } }, 'Triggered', 'bad'],
])('a guard with %s says so', (_, evidence, text, tone) => {
  expect(guardState({ ...guard, ...evidence })).toEqual([expect.stringContaining(text), tone])
})
