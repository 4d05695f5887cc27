import { join } from 'node:path'
import { expect, test } from 'vitest'
import { checkOut } from '../support/check-out.ts'
import { runOverload } from './overload.ts'

const overloadMs = 30_000
/** A run with 1,000 nodes takes 40 minutes on a busy machine. */
const timeout = 90 * 60_000

test('100 nodes of commit 8042f97a collapse in an overload, and the present ones do not', async () => {
  const { SwimMembership } = await import(join(checkOut('8042f97a'), 'src/mesh/membership/swim-membership.ts'))
  const options = { seed: 1, nodes: 100, slowness: { during: 150, after: 50 }, overloadMs, deadlineMs: 30_000 }
  const [earlier, present] = [runOverload({ ...options, implementation: SwimMembership }), runOverload(options)]
  process.stdout.write(`${JSON.stringify({ earlier, present })}\n`)
  expect(earlier.deaths).toBeGreaterThan(100)
  expect(earlier.recoveredMs).toBeNull()
  expect(present.deaths).toBe(0)
  expect(present.recoveredMs).not.toBeNull()
})

test.each([20, 300])('1,000 nodes recover after their processors were %d times slower', { timeout }, (during) => {
  const report = runOverload({ seed: 1, nodes: 1_000, slowness: { during, after: 1 }, overloadMs, deadlineMs: 180_000 })
  process.stdout.write(`${during}: ${JSON.stringify(report)}\n`)
  expect(report.deaths).toBe(0)
  expect(report.recoveredMs).not.toBeNull()
})
