import { expect, test } from 'vitest'
import { flagdUnsentBytesMax } from '../../../src/base/limits.ts'
import { DefinitionFeeds } from '../../../src/features/flagd/definition-feeds.ts'

const deadline = { timeout: 60_000, interval: 5 }

test('providers with the same request share one read and one message, of which few copies are on their way', async () => {
  const feeds = new DefinitionFeeds()
  const [received, bytes] = [[] as Buffer[], Buffer.alloc(flagdUnsentBytesMax / 4)]
  let [version, reads, unsent, unsentMax] = ['1', 0, 0, 0]
  const read = async (known: string) => {
    reads++
    return known === version ? undefined : { name: version, etag: version, bytes }
  }
  const write = (message: Buffer, onSent: () => void) => {
    received.push(message)
    unsentMax = Math.max(unsentMax, ++unsent)
    setTimeout(() => {
      unsent--
      onSent()
    }, 5)
  }
  for (let i = 0; i < 30; i++) feeds.add('request', read, { write, fail: (error) => expect.unreachable(String(error)) })
  await expect.poll(() => received.length - unsent, deadline).toBe(30)
  version = '2'
  feeds.notify()
  await expect.poll(() => received.length, deadline).toBe(60)
  expect([reads, new Set(received).size]).toEqual([2, 1])
  expect(unsentMax).toBeLessThanOrEqual(4)
})

test('a slow provider skips the versions that it has missed', async () => {
  const feeds = new DefinitionFeeds()
  const [slow, quick, pending] = [[] as string[], [] as string[], [] as (() => void)[]]
  let version = 1
  const read = async () => ({ name: `${version}`, etag: `${version}`, bytes: Buffer.from(`${version}`) })
  const fail = (error: unknown) => expect.unreachable(String(error))
  feeds.add('request', read, { fail, write: (bytes, onSent) => void [slow.push(`${bytes}`), pending.push(onSent)] })
  feeds.add('request', read, { fail, write: (bytes, onSent) => void [quick.push(`${bytes}`), onSent()] })
  for (const next of [1, 2, 3]) {
    version = next
    feeds.notify()
    await expect.poll(() => quick.length, deadline).toBe(next)
  }
  pending[0]?.()
  await expect.poll(() => slow, deadline).toEqual(['1', '3'])
})
