import { findRollout } from '../../authoring/edits/keep-hashes.ts'
import { findRelease, splitSchedule } from '../../authoring/releases/plan.ts'
import { advanceRollout, isSuspended, suspend } from '../../authoring/releases/states.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import { makeStamp, stampAfter } from '../../crdt/stamp.ts'
import type { Release, Rollout, Targeting } from '../../evaluation/model/model.ts'
import { openEnvelope, packData, unpackData } from '../../evaluation/ruleset/envelope.ts'

/** A backup that is younger than this share of a step is not worth a new version of the flag. */
const ignoredShare = 0.1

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
  const rollout = findRollout(targeting?.fallthrough)
  const release = findRelease(rollout)
  if (!rollout || !release?.dates || !hasMissedTime(rollout, release, backupMs, nowMs)) return undefined
  const suspended = suspend(rollout, release, backupMs)

  const { schema, birth, ended, written = stamp, follows = written, ...others } = envelope
  const data = packData({ ...targeting, fallthrough: { rollout: advanceRollout(suspended, backupMs) } })
  const json = JSON.stringify({ schema, birth: birth || stamp, ended, follows, ...others, ...data })
  const writer = makeStamp(Math.floor(backupMs), 0, '')
  return { key, stamp: stampAfter(stamp, writer), seen: stamp, value: new TextEncoder().encode(json) }
}

function hasMissedTime(rollout: Rollout, release: Release, backupMs: number, nowMs: number): boolean {
  const [next] = splitSchedule(advanceRollout(rollout, backupMs), release).own
  if (!next || backupMs >= nowMs || isSuspended(release, backupMs)) return false
  const { everyMs = Date.parse(next.at) - backupMs } = release
  return Date.parse(next.at) <= nowMs || nowMs - backupMs >= ignoredShare * everyMs
}
