import { setImmediate as turn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { ChangeRounds } from '../../../src/http/stream/change-rounds.ts'

function createRounds() {
  let change: () => void = () => undefined
  const rounds = new ChangeRounds({
    onChange(listener) {
      change = () => listener({ root: '', wasPrepared: false, namespaces: new Map() })
      return () => {
        change = () => undefined
      }
    },
  })
  return { rounds, change: () => change() }
}

function work(ms: number): void {
  const endMs = performance.now() + ms
  while (performance.now() < endMs);
}

test('readers are notified of each change until they leave', async () => {
  const { rounds, change } = createRounds()
  const calls: string[] = []
  const leave = rounds.join(() => calls.push('a'))
  rounds.join(() => calls.push('b'))
  change()
  await expect.poll(() => calls, { interval: 1 }).toEqual(['a', 'b'])
  leave()
  await turn()
  change()
  await expect.poll(() => calls, { interval: 1 }).toEqual(['a', 'b', 'b'])
  rounds.stop()
  await turn()
  change()
  expect(calls.length).toBe(3)
})

test('many readers are notified in batches between other requests, and once more after a further change', async () => {
  const { rounds, change } = createRounds()
  const times = new Array<number>(30).fill(0)
  for (const i of times.keys()) {
    rounds.join(() => {
      work(2)
      times[i] = (times[i] ?? 0) + 1
    })
  }
  change()
  expect(times.at(-1)).toBe(0)
  change()
  let turns = 0
  while (times.at(-1) !== 2) {
    await turn()
    turns++
  }
  expect(turns).toBeGreaterThan(5)
  expect(new Set(times)).toEqual(new Set([2]))
})
