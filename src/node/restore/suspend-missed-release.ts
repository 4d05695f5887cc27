import { rolloutOf } from '../../authoring/edits/keep-hashes.ts'
import { matchReleaseCommand } from '../../authoring/releases/match-release-command.ts'
import { findRelease } from '../../authoring/releases/plan.ts'
import { atTime, isDelayedByOutage, suspend } from '../../authoring/releases/states.ts'
import { wallMsOf } from '../../base/register.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import { makeStamp, stampAfter } from '../../crdt/stamp.ts'
import type { Targeting } from '../../evaluation/model/model.ts'
import { openEnvelope, packData, unpackData } from '../../evaluation/ruleset/envelope.ts'

/**
 * Returns a replacement for a record whose release would count the time since the backup as served. The release
 * is suspended at the time of the backup, and `findClockChanges` resumes it from there. All nodes compute the same
 * record, and it yields to any later write by a person.
 */
export function suspendMissedRelease(
  { key, stamp, value }: RegisterRecord,
  backupMs: number,
  nowMs: number,
): RegisterRecord | undefined {
  const envelope = value && key.includes('|targeting|') ? openEnvelope(value) : undefined
  if (typeof envelope !== 'object') return undefined
  const targeting = unpackData(envelope) as Targeting | undefined
  const rollout = rolloutOf(targeting?.fallthrough)
  // A single step may just as well come from `rollout --at +1h`.
  const hasSeveralSteps = rollout?.schedule && rollout.schedule.length > 1
  const release = findRelease(rollout) ?? (hasSeveralSteps ? matchReleaseCommand(rollout, wallMsOf(stamp)) : undefined)
  if (!rollout || !release?.dates || !isDelayedByOutage(rollout, release, backupMs, nowMs)) return undefined
  const suspended = suspend(rollout, release, backupMs)

  const { schema, birth, ended, written = stamp, follows = written, ...others } = envelope
  const data = packData({ ...targeting, fallthrough: { rollout: atTime(suspended, backupMs) } })
  const json = JSON.stringify({ schema, birth: birth || stamp, ended, follows, ...others, ...data })
  const writer = makeStamp(Math.floor(backupMs), 0, '')
  return { key, stamp: stampAfter(stamp, writer), seen: stamp, value: new TextEncoder().encode(json) }
}
