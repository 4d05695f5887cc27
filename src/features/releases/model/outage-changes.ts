import { rolloutOf } from '../../../authoring/edits/keep-hashes.ts'
import { findRelease, splitSchedule, withoutClock } from '../../../authoring/releases/plan.ts'
import { atTime, isSuspended, resume, suspend } from '../../../authoring/releases/states.ts'
import { wallMsOf } from '../../../base/register.ts'
import type { Period } from '../../../base/uptime.ts'
import type { RegisterRecord } from '../../../crdt/register.ts'
import { formatInstant } from '../../../evaluation/compile/time/instant.ts'
import type { Targeting } from '../../../evaluation/model/model.ts'
import { servedIn } from '../../../evaluation/model/served.ts'
import { openEnvelope, unpackData } from '../../../evaluation/ruleset/envelope.ts'
import { type ClockRelease, changeRollout } from './clock-releases.ts'
import type { FlagChange } from './guard-stop.ts'

/** A quick restart that takes less than this share of a step is not worth a new version of the flag. */
const ignoredShare = 0.1

/** Takes a release back to the start of an outage, and suspends it there. */
export function holdForOutage(place: ClockRelease, [downMs, upMs]: Period): FlagChange | undefined {
  const { flag, environment, rollout, release } = place
  // A later write proves that a node was running, or that another node has already dealt with the outage.
  const servedUntilMs = Math.max(downMs, wallMsOf(flag.version))
  if (servedUntilMs >= upMs || isSuspended(release, servedUntilMs)) return undefined
  const [next] = splitSchedule(atTime(rollout, servedUntilMs), release).own
  if (!next || !servedIn(flag, environment, servedUntilMs).enabled) return undefined
  const { everyMs = Date.parse(next.at) - servedUntilMs } = release
  if (Date.parse(next.at) > upMs && upMs - servedUntilMs < ignoredShare * everyMs) return undefined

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

/** Adopts the progress in a peer's targeting register, if it stems from the same edit and is further along. */
export function catchUp(
  place: ClockRelease,
  edit: string,
  { stamp, value }: RegisterRecord,
  nowMs: number,
): FlagChange | undefined {
  const envelope = value ? openEnvelope(value) : undefined
  if (typeof envelope !== 'object' || (envelope.follows ?? envelope.written ?? stamp) !== edit) return undefined
  const rollout = rolloutOf((unpackData(envelope) as Targeting | undefined)?.fallthrough)
  // Versions up to 0.5.0 store no plan.
  const release = findRelease(rollout) ?? withoutClock(place.release)
  if (!rollout || release.afterOutage || (release.delayMs ?? 0) >= (place.release.delayMs ?? 0)) return undefined
  const adopted = { ...rollout, release: { ...release, asOf: formatInstant(nowMs) } }
  return changeRollout(place, adopted, 'The release catches up with the nodes that kept serving it.')
}
