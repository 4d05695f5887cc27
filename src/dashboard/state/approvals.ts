import { signal } from '@preact/signals'
import { findAffectedEnvironments } from '../../authoring/edits/affected.ts'
import { clusterNow } from '../../base/cluster-clock.ts'
import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import { canBeOn } from '../../evaluation/model/stop.ts'
import type { FlagDefinition } from '../api/types.ts'
import { texts } from '../texts.ts'

/** The namespace's protected environments and how many approvals each needs. The approvals feature loads them. */
export const protections = signal<ReadonlyMap<string, number>>(new Map())

/** The number of changes that this tab has proposed. */
export const proposedCount = signal(0)

/**
 * Predicts whether a change needs approval. The node has the final say, and applies a proposal directly if it needs
 * none. An `indirect` edit, such as a copy or a rollback, needs approval even to turn a flag off.
 */
export function needsApproval(
  before: FlagDefinition | null,
  after: FlagDefinition | null,
  edit: 'direct' | 'indirect' = 'direct',
): boolean {
  const names = [...protections.value.keys()]
  if (!after) return names.length > 0
  // Changes of a flag that is off take effect when it is turned on.
  const states = before && edit === 'indirect' ? [before, after] : [after]
  const affected = before ? findAffectedEnvironments(before, after, names, clusterNow()) : names
  return affected.some((name) => states.some((flag) => canBeOn(getEffectiveSettings(flag, name))))
}

/** Returns what changes of an environment require, as a tooltip. */
export function describeRequiredApprovals(environment: string): string | undefined {
  const count = protections.value.get(environment)
  return count === undefined ? undefined : texts.proposals.required(count)
}
