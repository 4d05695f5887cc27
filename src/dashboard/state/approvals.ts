import { signal } from '@preact/signals'
import { environmentsAffected } from '../../authoring/edits/affected.ts'
import { settingsIn } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition } from '../api/types.ts'
import { texts } from '../texts.ts'

/**
 * The protected environments of the namespace, each with the number of people who must approve a change. The feature
 * approvals loads them.
 */
export const protections = signal<ReadonlyMap<string, number>>(new Map())

/** The number of changes that this tab has proposed. */
export const proposedCount = signal(0)

/**
 * Returns whether the page expects that a change requires approval. The node decides: it applies a proposed change that
 * requires none.
 */
export function needsApproval(before: FlagDefinition | null, after: FlagDefinition | null): boolean {
  const names = [...protections.value.keys()]
  if (!after) return names.length > 0
  // Turning a flag off never waits, and changes of a flag that is off take effect when it is turned on.
  return (before ? environmentsAffected(before, after, names) : names).some((name) => {
    const { enabled, switchSchedule } = settingsIn(after, name)
    return enabled || switchSchedule.some((step) => step.enabled)
  })
}

/** Returns what changes of an environment require, as a tooltip. */
export function approvalsOf(environment: string): string | undefined {
  const count = protections.value.get(environment)
  return count === undefined ? undefined : texts.proposals.required(count)
}
