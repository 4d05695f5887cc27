import { batch, computed, effect, signal } from '@preact/signals'
import { settingsIn } from '../../evaluation/model/effective-settings.ts'
import { ask, noteLoad, retryMsOf } from '../api/client.ts'
import type { FlagDefinition, Proposal } from '../api/types.ts'
import { environmentsAffected } from '../changes/affected.ts'
import { texts } from '../texts.ts'
import { mesh } from './mesh.ts'
import { namespace } from './scope.ts'
import { stored } from './stored.ts'

interface Protections {
  readonly protections: readonly { readonly environment: string; readonly approvals: number }[]
}

/** The protected environments of the namespace, each with the number of people who must approve a change. */
export const protections = signal<ReadonlyMap<string, number>>(new Map())

/** The changes of the namespace that wait for approval, newest first, without definitions. Undefined until loaded. */
export const proposals = signal<readonly Proposal[] | undefined>(undefined)

/**
 * Whether the mesh uses approvals. Starts with the answer of the last visit, so that the menu does not move while the
 * page loads.
 */
const usesApprovals = stored('flags.approvals', '')
export const hasApprovals = computed(() => usesApprovals.value !== '')

const root = computed(() => mesh.value?.ruleset.root)
/** The number of the last request, and of the request whose result is shown. */
let [asked, shown] = [0, 0]

effect(() => {
  if (root.value !== undefined) void readApprovals(namespace.value)
})

/**
 * Reads the protections and the proposals, which change with the ruleset. Lets earlier requests finish, because a busy
 * mesh can change during every request.
 */
export async function readApprovals(space = namespace.peek()): Promise<void> {
  const turn = ++asked
  const isWanted = () => turn > shown && space === namespace.peek()
  const options = { query: { namespace: space } }
  try {
    const [held, open] = await Promise.all([
      ask<Protections>('/protections', options),
      ask<{ readonly proposals: readonly Proposal[] }>('/proposals', options),
    ])
    if (!isWanted()) return
    shown = turn
    batch(() => {
      noteLoad('proposals')
      protections.value = new Map(held.body.protections.map(({ environment, approvals }) => [environment, approvals]))
      proposals.value = open.body.proposals
      usesApprovals.value = protections.value.size > 0 || proposals.value.length > 0 ? 'yes' : ''
    })
  } catch (error) {
    if (isWanted()) noteLoad('proposals', error)
    // Without an answer, reviewers would see no proposal.
    const waitMs = retryMsOf(error)
    if (waitMs !== undefined) setTimeout(() => turn < asked || readApprovals(space), waitMs)
  }
}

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
