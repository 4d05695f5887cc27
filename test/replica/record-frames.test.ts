import { expect, test } from 'vitest'
import { packedBytesMax } from '../../src/crdt/delta.ts'
import { makeStamp, noStamp } from '../../src/crdt/stamp.ts'
import { frameBytesWanted, splitIntoFrames } from '../../src/replica/exchange/record-frames.ts'

const stamp = makeStamp(1, 0, 'f'.repeat(16))
/** Returns a record that takes this many bytes in a frame. */
function recordOf(bytes: number) {
  const record = { key: 'k', stamp, seen: noStamp, value: new Uint8Array(0) }
  return { ...record, value: new Uint8Array(bytes - packedBytesMax(record)) }
}

test('frames are filled to the last byte, and a record that is larger than one travels alone', () => {
  const half = recordOf(frameBytesWanted / 2)
  const [more, large] = [recordOf(frameBytesWanted / 2 + 1), recordOf(2 * frameBytesWanted)]
  const frames = [...splitIntoFrames([half, half, half, more, large, half])]
  expect(frames.map(({ records }) => records)).toEqual([[half, half], [half], [more], [large], [half]])
  expect(frames.map(({ bytes }) => (2 * bytes) / frameBytesWanted)).toEqual([2, 1, 1 + 2 / frameBytesWanted, 4, 1])
  expect([...splitIntoFrames([])]).toEqual([])
  expect(Array.from(splitIntoFrames([large, half]), ({ records }) => records)).toEqual([[large], [half]])
})
