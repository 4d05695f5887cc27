import type { RegisterRecord } from '../../crdt/register.ts'
import type { Stamp } from '../../crdt/stamp.ts'

/** A version of a register that shows that a node has a write. */
export type Witness = Pick<RegisterRecord, 'key' | 'stamp'>

export interface RegisterKinds {
  /** True for a register that is merged only together with the rest of its write. See `IncompleteWrites`. */
  readonly isGrouped: (registerKey: string) => boolean
  readonly isLog: (registerKey: string) => boolean
}

/**
 * Picks a few records whose presence proves that a node has them all: every ungrouped record, plus each write's last
 * log entry. Unlike other registers, a log entry cannot be replaced by a later write.
 */
export function selectWitnesses(records: readonly Witness[], { isGrouped, isLog }: RegisterKinds): Witness[] {
  const separate: Witness[] = []
  const byWrite = new Map<Stamp, Witness>()
  for (const record of records.toReversed()) {
    const selected = byWrite.get(record.stamp)
    if (isGrouped(record.key)) {
      if (!selected || (!isLog(selected.key) && isLog(record.key))) byWrite.set(record.stamp, record)
    } else separate.push(record)
  }
  return [...separate, ...byWrite.values()]
}
