import { packedBytesMax } from '../../crdt/delta.ts'
import type { RegisterRecord } from '../../crdt/register.ts'

/** Size of a frame: large enough for a round trip, small enough not to delay evaluations. */
export const frameBytesWanted = 128 * 1024

export interface RecordFrame {
  readonly records: readonly RegisterRecord[]
  readonly bytes: number
}

/** Splits records into frames of about `frameBytesWanted`. A larger record gets its own frame. */
export function* splitIntoFrames(records: Iterable<RegisterRecord>): Iterable<RecordFrame> {
  let frame: RegisterRecord[] = []
  let bytes = 0
  for (const record of records) {
    const more = packedBytesMax(record)
    if (frame.length > 0 && bytes + more > frameBytesWanted) {
      yield { records: frame, bytes }
      frame = []
      bytes = 0
    }
    frame.push(record)
    bytes += more
  }
  if (frame.length > 0) yield { records: frame, bytes }
}
