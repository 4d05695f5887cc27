import { expect, test } from 'vitest'
import type { RegisterRecord } from '../../src/crdt/register.ts'
import { RegisterMap } from '../../src/crdt/register-map.ts'
import { makeStamp, noStamp } from '../../src/crdt/stamp.ts'
import type { Counters } from '../../src/replica/counters.ts'
import { RecordFetcher } from '../../src/replica/exchange/record-fetcher.ts'
import { frameBytesWanted } from '../../src/replica/exchange/record-frames.ts'
import type { Outbox } from '../../src/replica/gossip/outbox.ts'
import type { AckTarget } from '../../src/replica/wire/wire-fields.ts'

const stampAt = (wallMs: number) => makeStamp(wallMs, 0, 'aaaaaaaaaaaaaaaa')
const recordOf = (key: string, wallMs: number, bytes = 1): RegisterRecord => ({
  key,
  stamp: stampAt(wallMs),
  seen: noStamp,
  value: new Uint8Array(bytes),
})
const at = (monotonicMs: number) => ({ monotonicMs, wallMs: 0 })

function fetcherOver(records: readonly RegisterRecord[] = []) {
  const map = new RegisterMap()
  for (const record of records) map.merge(record)
  const frames: { readonly kind: string; readonly keys?: string[]; readonly records?: RegisterRecord[] }[] = []
  const counted: string[] = []
  const outbox = { sendFrame: (_to: string, frame: (typeof frames)[number]) => void frames.push(frame) }
  const counters = { add: (name: string) => void counted.push(name) }
  const fetcher = new RecordFetcher(map, outbox as unknown as Outbox, counters as unknown as Counters)
  const announce = (ms: number, wallMs: number, keys: readonly string[], ask: AckTarget | null = null) => {
    frames.length = 0
    fetcher.onAnnouncements(
      at(ms),
      'peer',
      keys.map((key) => ({ key, stamp: stampAt(wallMs), ask })),
    )
    return frames.flatMap(({ kind, keys: pulled = [] }) => (kind === 'pull' ? pulled : []))
  }
  return { fetcher, frames, counted, announce }
}

test('what is announced and lacking is fetched once, and again when it does not come for a second', () => {
  const { announce, counted } = fetcherOver([recordOf('held', 5)])
  expect(announce(0, 5, ['held', 'new'])).toEqual(['new'])
  expect(announce(0, 6, ['held'])).toEqual(['held'])
  expect(announce(999, 5, ['new'])).toEqual([])
  expect(announce(999, 6, ['new'])).toEqual(['new'])
  expect(announce(1_998, 6, ['new'])).toEqual([])
  expect(announce(1_999, 6, ['new'])).toEqual(['new'])
  expect(counted).toEqual(Array.from({ length: 4 }, () => 'pulls_sent'))
})

test('what came is news with the ask of its announcement, once and for that very version', () => {
  const { fetcher, announce } = fetcherOver()
  const ask = { origin: 'writer' } as unknown as AckTarget
  announce(0, 5, ['a', 'b', 'c'], ask)
  const records = [recordOf('a', 5), recordOf('b', 4), recordOf('c', 6), recordOf('d', 5)]
  expect(fetcher.take(records).map((rumor) => rumor.ask)).toEqual([ask, null, null, null])
  expect(fetcher.take([recordOf('a', 5), recordOf('b', 5)]).map((rumor) => rumor.ask)).toEqual([null, ask])
})

test('of very many announcements the oldest are forgotten', () => {
  const { announce } = fetcherOver()
  const keys = Array.from({ length: 1_025 }, (_, i) => `key-${i}`)
  announce(0, 5, keys)
  expect(announce(1, 5, keys.slice(0, 2))).toEqual(['key-0'])
  // Adding key-0 again removed the oldest key. A key that is announced in a newer version moves to the end.
  announce(2, 6, ['key-2'])
  announce(3, 5, ['one more'])
  expect(announce(4, 6, ['key-2', 'key-3'])).toEqual(['key-3'])
})

test('a pull is answered with what is there, up to a limit of keys and of bytes', () => {
  const many = Array.from({ length: 300 }, (_, i) => recordOf(`key-${i}`, 1))
  const { fetcher, frames, counted } = fetcherOver(many)
  fetcher.serve('peer', ['none', ...many.map(({ key }) => key)])
  expect(frames.map(({ kind, records }) => [kind, records?.length])).toEqual([['records', 255]])
  expect(counted).toEqual(['pulls_served'])
  frames.length = 0
  fetcher.serve('peer', ['none'])
  expect(frames).toEqual([])

  const large = Array.from({ length: 20 }, (_, i) => recordOf(`large-${i}`, 1, frameBytesWanted))
  const other = fetcherOver(large)
  other.fetcher.serve(
    'peer',
    large.map(({ key }) => key),
  )
  expect(other.frames).toHaveLength(16)
})
