import { findRenameTarget } from '../../../evaluation/model/former-key.ts'
import type { FlagDefinition } from '../../../evaluation/model/model.ts'
import type { Ruleset } from '../../../evaluation/ruleset/ruleset.ts'
import { type FlagStop, noStops } from '../../../evaluation/ruleset/stops.ts'
import type { SwitchIntent } from './intent.ts'

/** Returns the stops that a write of a flag must respect: its own, and those that it takes from another key. */
export function findStops(
  stops: Ruleset['stops'],
  before: FlagDefinition | null,
  after: FlagDefinition,
  intent: SwitchIntent | undefined,
): readonly FlagStop[] {
  // The stops of a former key apply to the renamed flag, which takes them with its own write.
  if (findRenameTarget(after) !== undefined) return noStops
  const own = stops(after.namespace, after.key)
  // A former key that becomes a flag again takes the stops of the key that it had meanwhile.
  const others = new Set([...(intent?.takesStopsOf ?? []), findRenameTarget(before)].filter((key) => key !== undefined))
  return others.size === 0 ? own : [...own, ...[...others].flatMap((key) => stops(after.namespace, key))]
}
