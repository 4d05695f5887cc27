import { parseRegisterKey } from '../../base/register-keys.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import { type Stamp, stampAfter } from '../../crdt/stamp.ts'
import { type Envelope, openEnvelope } from '../../evaluation/ruleset/envelope.ts'
import type { Origin } from '../../replica/incomplete-writes.ts'

const encoder = new TextEncoder()
const decoder = new TextDecoder()
/** Longer than everything up to the name `follows`. */
const startBytes = 120

/**
 * Decides whether the later of two writes may replace the earlier one. It may not if it edits a generation that has
 * since been deleted and recreated, or if it is automatic and has not seen a person's write. In those cases, returns
 * the earlier value restamped to just after the later one. Every node computes the same record, so no coordination is
 * needed, and older releases merge it like any other write.
 *
 * Tombstones do not record their generation. `birthOfDeletion` recovers it if the deletion's log entry arrived along
 * with either write.
 */
export function revive(
  winner: RegisterRecord,
  loser: RegisterRecord,
  birthOfDeletion: () => string | undefined,
): RegisterRecord | undefined {
  return reviveLaterLife(winner, loser, birthOfDeletion) ?? reviveUnseenWrite(winner, loser)
}

/** Ranks each value by the last write of a person behind it. That is a total order, so all nodes converge. */
function reviveUnseenWrite(winner: RegisterRecord, loser: RegisterRecord): RegisterRecord | undefined {
  if (!winner.key.includes('|targeting|') || !readStart(winner).includes('"follows":')) return undefined
  const [automatic, kept] = [open(winner), open(loser)]
  const follows = kept?.follows ?? kept?.written ?? loser.stamp
  if (!automatic?.follows || follows <= automatic.follows) return undefined
  const revived = { key: loser.key, stamp: after(winner.stamp, loser.stamp) }
  if (!kept)
    return loser.value || loser.seen < automatic.birth ? undefined : { ...revived, seen: loser.seen, value: null }
  // Given `written`, earlier releases would restore the automatic write in turn.
  const { schema, birth, ended, written: _, ...others } = kept
  if ((birth || loser.stamp) <= automatic.ended) return undefined
  const envelope = { schema, birth: birth || loser.stamp, ended, follows, ...others }
  return { ...revived, seen: winner.stamp, value: encoder.encode(JSON.stringify(envelope)) }
}

function reviveLaterLife(...[winner, loser, birthOfDeletion]: Parameters<typeof revive>): RegisterRecord | undefined {
  // Most values belong to the first generation, so we can skip parsing their envelope.
  if (!loser.value || readStart(loser).includes('"ended":""')) return undefined
  if (!parseRegisterKey(loser.key)) return undefined
  const kept = open(loser)
  if (!kept) return undefined
  const birth = kept.birth || loser.stamp
  const written = kept.written ?? loser.stamp
  if (replaces(winner, { birth, ended: kept.ended, written }, birthOfDeletion)) return undefined
  const value = encoder.encode(JSON.stringify({ ...kept, birth, written }))
  return { key: loser.key, stamp: after(winner.stamp, written), seen: winner.stamp, value }
}

/** Returns whether the later of two writes may replace a value of this origin. */
export function replaces(
  winner: RegisterRecord,
  { birth, ended, written }: Origin,
  birthOfDeletion: () => string | undefined = () => undefined,
): boolean {
  if (ended === '') return true
  const other = open(winner)
  const isOfEarlierLife = other
    ? (other.birth || winner.stamp) <= ended
    : winner.value === null && (winner.seen < birth || (birthOfDeletion() ?? '~') <= ended)
  return !isOfEarlierLife && !isEarlierWrite(other, ended, written)
}

/** True if the winner has the later stamp only because a node wrote it again. */
function isEarlierWrite(winner: Envelope | undefined, ended: string, written: string): boolean {
  return winner?.written !== undefined && winner.ended <= ended && winner.written < written
}

/** Returns the stamp after `stamp`. Later writes get greater stamps here, too. */
function after(stamp: Stamp, written: string): Stamp {
  return stampAfter(stamp, written.slice(0, 16))
}

function readStart({ value }: RegisterRecord): string {
  return value ? decoder.decode(value.subarray(0, startBytes)) : ''
}

function open({ value }: RegisterRecord): Envelope | undefined {
  const envelope = value && openEnvelope(value)
  return envelope && typeof envelope === 'object' ? envelope : undefined
}
