import { expect, test } from 'vitest'
import { type DegradationName, degradations } from './faults.ts'
import { runDegraded } from './run.ts'

const names = Object.keys(degradations) as DegradationName[]
const alone = names.flatMap((name) => [1, 2, 3, 4].map((seed) => ({ faults: [name], seed })))
const pairs = names.flatMap((first, index) =>
  names.slice(index).map((second) => ({ faults: [first, second], seed: 1 })),
)

test.each([...alone, ...pairs])('$faults does no harm to the healthy nodes, seed $seed', async ({ faults, seed }) => {
  const { slowdown, ...damage } = await runDegraded(seed, faults)
  expect(damage).toEqual({
    unavailableMs: 0,
    servedOnMs: 0,
    lostAtHealthyNodes: 0,
    lostWithoutWarning: 0,
    lostOrFailedOnceSettled: 0,
    nodesOnAfterRepair: 0,
    nodesNotReadyAfterRepair: 0,
  })
  expect(slowdown).toBeLessThanOrEqual(2)
})
