import { expect, test } from 'vitest'
import { bodiesBytesMax, documentsKeptBytesMax, framesBytesMax, responsesBytesMax } from '../../../src/base/limits.ts'
import { computeLimits, fitWorkers } from '../../../src/http/transport/memory.ts'
import { SharedQuota } from '../../../src/http/transport/shared-quota.ts'

const megabyte = 1024 * 1024

test('machines with 2 GB or more have the normal limits, and smaller ones less', () => {
  const normal = {
    bodies: bodiesBytesMax,
    answers: responsesBytesMax,
    frames: framesBytesMax,
    documents: documentsKeptBytesMax,
  }
  for (const gigabytes of [2, 4, 64]) expect(computeLimits(gigabytes * 1024 * megabyte)).toMatchObject(normal)
  for (const megabytes of [256, 512, 1024]) {
    const { bodies, answers, frames } = computeLimits(megabytes * megabyte)
    expect(bodies + answers + frames).toBeLessThan((megabytes / 2) * megabyte)
  }
})

test('the number of workers follows from the memory and the size of the ruleset', () => {
  const workers = (megabytes: number, rulesetMb: number) => fitWorkers(megabytes * megabyte, 4, rulesetMb * megabyte)
  expect([workers(256, 0), workers(384, 0), workers(512, 12), workers(1024, 12), workers(8192, 12)]).toEqual([
    1, 1, 2, 4, 4,
  ])
  expect([workers(1024, 50), workers(8192, 100)]).toEqual([1, 4])
})

test('a shared budget rejects what exceeds the free memory, and accepts it later', () => {
  let room = 10
  const budget = new SharedQuota(1_000, () => room)
  expect([budget.take('a', 6), budget.take('b', 5), budget.take('b', 4)]).toEqual([true, false, true])
  room = 100
  expect(budget.take('b', 5)).toBe(true)
})
