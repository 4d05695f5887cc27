import { crc32 } from 'node:zlib'
import type { RegisterRecord } from '../crdt/register.ts'
import type { NodeId, ReplicaNotes } from '../replica/ports.ts'

/** Returns the checksum of a row. SQLite detects a broken page, but not a flipped bit inside a value. */
export function checksumRecord(record: RegisterRecord): number {
  const head = crc32(`${record.key}\n${record.stamp}\n${record.seen}\n${record.value === null ? 'deleted' : 'value'}`)
  return record.value === null ? head : crc32(record.value, head)
}

export function checksumNotes(id: NodeId, notes: Omit<ReplicaNotes, 'wallMs'>): number {
  return crc32(`${id}\n${notes.issued}\n${notes.lastContactWallMs}`)
}

/** `noteChecksum` shows whether the time was stored with these notes. */
export function checksumTime(noteChecksum: number, wallMs: number): number {
  return crc32(`${noteChecksum}\n${wallMs}`)
}
