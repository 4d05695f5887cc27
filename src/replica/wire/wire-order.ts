import { utf8Length } from '../../crdt/bytes.ts'
import { isRegisterKey, packStamp, unpackStamp } from '../../crdt/delta.ts'
import type { Stamp } from '../../crdt/stamp.ts'

/** Asks a peer to respond when it serves this version of a register, or a later one. */
export interface Check {
  readonly kind: 'check'
  readonly number: number
  readonly key: string
  readonly stamp: Stamp
}

/** A message about the order of writes. A response has the number of its request. */
export type OrderMessage =
  | Check
  | {
      readonly kind:
        | 'served' // Responds to `check`.
        | 'ask' // Requests the turn. Lower numbers come first.
        | 'grant' // Responds to `ask`.
        | 'ping' // Accompanies repeated requests, whose responses can take long.
        | 'pong' // Responds to `ping` immediately.
      readonly number: number
    }

const kinds = ['check', 'served', 'ask', 'grant', 'ping', 'pong'] as const

export function packOrderMessage(message: OrderMessage): unknown[] {
  const fields = [kinds.indexOf(message.kind), message.number]
  return message.kind === 'check' ? [...fields, message.key, packStamp(message.stamp)] : fields
}

/** Returns undefined for an invalid message, and for one of a later release. */
export function unpackOrderMessage(packed: unknown): OrderMessage | undefined {
  if (!Array.isArray(packed)) return undefined
  const [code, number, key, packedStamp] = packed
  const kind = Number.isInteger(code) ? kinds[code] : undefined
  if (kind === undefined || !Number.isSafeInteger(number)) return undefined
  if (kind !== 'check') return { kind, number }
  const stamp = unpackStamp(packedStamp)
  return isRegisterKey(key) && stamp !== undefined ? { kind, number, key, stamp } : undefined
}

/** Array header (1), kind (1) and number (9). A check adds its key (3 and its bytes) and its stamp (18). */
export function orderMessageBytes(message: OrderMessage): number {
  return message.kind === 'check' ? 32 + utf8Length(message.key) : 11
}
