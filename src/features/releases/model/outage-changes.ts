import { rolloutOf } from '../../../authoring/edits/keep-hashes.ts'
import { findRelease, withoutClock } from '../../../authoring/releases/plan.ts'
import { atTime, isDelayedByOutage, resume, suspend } from '../../../authoring/releases/states.ts'
import { wallMsOf } from '../../../base/register.ts'
import type { Period } from '../../../base/uptime.ts'
import type { RegisterRecord } from '../../../crdt/register.ts'
import { formatInstant } from '../../../evaluation/compile/time/instant.ts'
import type { Release, Targeting } from '../../../evaluation/model/model.ts'
import { servedIn } from '../../../evaluation/model/served.ts'
import { openEnvelope, unpackData } from '../../../evaluation/ruleset/envelope.ts'
import { type ClockRelease, changeRollout } from './clock-releases.ts'
import type { FlagChange } from './guard-stop.ts'

/** Takes a release back to the start of an outage, and suspends it there. */
export function holdForOutage(place: ClockRelease, [downMs, upMs]: Period): FlagChange | undefined {
  const { flag, environment, rollout, release } = place
  // A later write proves that a node was running, or that another node has already dealt with the outage.
  const servedUntilMs = Math.max(downMs, wallMsOf(flag.version))
  if (!isDelayedByOutage(rollout, release, servedUntilMs, upMs)) return undefined
  if (!servedIn(flag, environment, servedUntilMs).enabled) return undefined

  const held = atTime(suspend(rollout, release, servedUntilMs), servedUntilMs)
  const marked = { ...held, release: { ...release, ...held.release, afterOutage: true } }
  return changeRollout(place, marked, 'The release waits until all nodes are back after an outage.')
}

/**
 * Continues a release from the last time at which any node served it. A missing node may have served later steps, so
 * this waits for all of them, unless there turns out to have been no outage.
 */
export function resumeAfterOutage(
  place: ClockRelease,
  outages: readonly Period[],
  hasAllNodes: boolean,
  nowMs: number,
): FlagChange | undefined {
  const { rollout, release } = place
  if (!release.afterOutage || !release.suspendedAt) return undefined
  const heldMs = Date.parse(release.suspendedAt)
  const outage = outages.find(([, upMs]) => upMs > heldMs)
  if (outage && !hasAllNodes) return undefined
  const planned = resume(rollout, release, heldMs, heldMs)
  // The write path moves the remaining steps.
  const asOf = formatInstant(outage ? Math.max(heldMs, outage[0]) : nowMs)
  return changeRollout(
    place,
    { ...planned, release: { ...(planned.release ?? release), asOf } },
    'The release continues.',
  )
}

interface PeerProgress {
  /** The stamp of the last edit by a person that this node knows. */
  readonly edit: string
  /** The peer's targeting register. */
  readonly record: RegisterRecord
  readonly stoppedMs: number | undefined
}

/** Adopts a peer's progress, if it stems from the same edit and is further along. */
export function catchUp(place: ClockRelease, peer: PeerProgress, nowMs: number): FlagChange | undefined {
  const { edit, record, stoppedMs = nowMs } = peer
  const { stamp, value } = record
  const envelope = value ? openEnvelope(value) : undefined
  if (typeof envelope !== 'object' || (envelope.follows ?? envelope.written ?? stamp) !== edit) return undefined
  const rollout = rolloutOf((unpackData(envelope) as Targeting | undefined)?.fallthrough)
  // Versions up to 0.5.0 store no plan.
  const release = findRelease(rollout) ?? withoutClock(place.release)
  const servedUntilMs = Math.max(stoppedMs, wallMsOf(stamp))
  if (!rollout || readClock(release, servedUntilMs) <= readClock(place.release, nowMs)) return undefined
  const adopted = { ...rollout, release: { ...release, asOf: formatInstant(servedUntilMs) } }
  return changeRollout(place, adopted, 'The release catches up with the nodes that served it for longer.')
}

/** Returns the time that a release has reached in its original plan. */
function readClock({ suspendedAt, delayMs = 0 }: Release, atMs: number): number {
  return Math.min(atMs, suspendedAt ? Date.parse(suspendedAt) : atMs) - delayMs
}
