import { expect, test, vi } from 'vitest'
import { collectionEffects, meshEffects } from '../../src/node/replica-effects.ts'
import { noNotes } from '../../src/replica/ports.ts'
import { MemoryStore } from '../../src/storage/memory-store.ts'
import { createMemoryReplica } from '../support/in-memory/replica.ts'

const now = () => ({ monotonicMs: 1, wallMs: 2 })
const notes = noNotes

test('the collection receives the results of its appends in order, those of a commit together, and continues after a failed one', async () => {
  const store = new MemoryStore()
  const heard: unknown[] = []
  const onAppended = (...response: unknown[]) => void heard.push(response.slice(1))
  const effects = collectionEffects({
    store: () => store,
    now,
    collection: () => ({ ...createMemoryReplica(() => undefined), onAppended }),
    onEvent: () => undefined,
    onForgotten: (keys) => void heard.push(keys),
    onFailure: (error) => void heard.push(error),
  })
  effects.append([], notes)
  effects.append([], notes)
  await expect.poll(() => heard.length).toBe(1)
  await store.close()
  effects.append([], notes)
  effects.forget(['a'])
  await expect.poll(() => heard.length).toBe(4)
  expect(heard).toEqual([[2], ['a'], [1, 'the store is closed'], expect.any(Error)])
})

test('a timer comes back to the replica as it was set', () => {
  vi.useFakeTimers()
  const timer = { kind: 'gossip-tick', atMs: 5, collection: 1 } as const
  const heard: unknown[] = []
  const onTimer = (...timers: unknown[]) => void heard.push(timers)
  const mesh = { sendPacket: () => undefined, sendBulk: () => undefined, isSending: () => false }
  meshEffects(mesh, now, () => ({ onTimer })).setTimer(timer, 50)
  vi.advanceTimersByTime(49)
  expect(heard).toEqual([])
  vi.advanceTimersByTime(1)
  expect(heard).toEqual([[now(), timer]])
  vi.useRealTimers()
})
