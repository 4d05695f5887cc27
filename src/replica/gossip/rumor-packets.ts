import { packetBytesMax } from '../../base/limits.ts'
import { utf8Length } from '../../crdt/bytes.ts'
import { packedBytesMax } from '../../crdt/delta.ts'
import { noStamp } from '../../crdt/stamp.ts'
import type { AckTarget, Announcement, Rumor } from '../wire/wire-fields.ts'

/**
 * Maximum size of a packet without its rumors: prefix 7, array 1, root 10, clock 9, lead 1 and flags 5, and the headers
 * of the lists 7.
 */
const packetOverheadBytes = 40
const roomBytes = packetBytesMax - packetOverheadBytes

export interface RumorPacket {
  readonly rumors: readonly Rumor[]
  readonly announcements: readonly Announcement[]
}

/**
 * Distributes rumors to as few packets as possible, in order. Announces records above `inlineBytesMax`, or larger than
 * a packet.
 */
export function packRumors(rumors: readonly Rumor[], inlineBytesMax: number): RumorPacket[] {
  const packets: RumorPacket[] = []
  let packet = { rumors: [] as Rumor[], announcements: [] as Announcement[] }
  let room = 0
  for (const rumor of rumors) {
    const inlineBytes = rumorBytes(rumor)
    const isAnnounced = inlineBytes > Math.min(inlineBytesMax, roomBytes)
    const needed = isAnnounced ? announcementBytes(rumor) : inlineBytes
    if (needed > room) {
      packet = { rumors: [], announcements: [] }
      packets.push(packet)
      room = roomBytes
    }
    if (isAnnounced) packet.announcements.push({ key: rumor.record.key, stamp: rumor.record.stamp, ask: rumor.ask })
    else packet.rumors.push(rumor)
    room -= needed
  }
  return packets
}

function rumorBytes({ record, ask }: Rumor): number {
  return 1 + packedBytesMax(record) + askBytes(ask)
}

/** Size of a record without `value` and `seen`: array header (1), key (3 + its bytes), stamp (18) and request. */
function announcementBytes({ record, ask }: Rumor): number {
  return packedBytesMax({ ...record, seen: noStamp, value: null }) + askBytes(ask)
}

/** Array header (1), address (3 and its bytes) and index (5). */
function askBytes(ask: AckTarget | null): number {
  return ask === null ? 1 : 9 + utf8Length(ask.origin)
}
