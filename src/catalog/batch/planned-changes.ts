import { plannedChangesMax } from '../../base/limits.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import type { Permissions } from '../audit-log/permissions.ts'
import type { ChangeSummary } from '../model/change-summary.ts'
import { differences } from '../model/document-diff.ts'
import type { ResourceChange } from '../model/resource-change.ts'
import type { PlannedChange } from './import-types.ts'

export interface DetailedChange extends PlannedChange {
  /** The current definition. Absent for a new one. */
  readonly before?: object | undefined
  /** The new definition. Absent for a deletion. */
  readonly after?: object | undefined
}

/** Caps the definitions in a dry run's report. People only read the first few anyway. */
const definitionCharactersMax = 1_000_000

/** The changes in the report of a dry run. */
export interface ShownPlan {
  readonly changes: readonly DetailedChange[]
  /** Number of further changes. */
  readonly changesLeftOut?: number
}

/** Returns the changes for the report of a dry run as the key sees them, the deletions first. */
export function* planShown(changes: ChangeSummary, permissions: Permissions | undefined): Steps<ShownPlan> {
  const planned: DetailedChange[] = []
  const all = changes.list()
  const isDeletion = ({ after }: ResourceChange) => after === null
  const ordered = [...all.filter(isDeletion), ...all.filter((one) => !isDeletion(one))]
  for (const one of ordered.slice(0, plannedChangesMax)) {
    const { before, after, ...resource } = changes.withUsers(one)
    if (!before) planned.push({ ...resource, change: 'created', after: after ?? undefined })
    else if (!after) planned.push({ ...resource, change: 'deleted', before })
    else planned.push({ ...resource, change: 'updated', before, differs: differences(before, after), after })
    yield
  }
  const left = all.length - planned.length
  return { changes: shownChanges(planned, permissions), ...(left > 0 && { changesLeftOut: left }) }
}

/**
 * Returns the changes with their definitions as the key sees them. Beyond the limit, changes have only their
 * differences.
 */
export function shownChanges(
  changes: readonly DetailedChange[],
  permissions: Permissions | undefined,
): readonly DetailedChange[] {
  let left = definitionCharactersMax
  const seen = (definition: object | undefined) =>
    definition && (permissions ? permissions.flag(definition) : definition)
  return changes.map(({ before, after, ...change }) => {
    if (left > 0) left -= JSON.stringify([before, after]).length
    return left > 0 ? { ...change, before: seen(before), after: seen(after) } : change
  })
}
