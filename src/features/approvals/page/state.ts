import { batch, computed, effect, signal } from '@preact/signals'
import { callApi, getRetryDelayMs, noteLoad } from '../../../dashboard/api/client.ts'
import type { Proposal } from '../../../dashboard/api/types.ts'
import { proposedCount, protections } from '../../../dashboard/state/approvals.ts'
import { createStoredSignal } from '../../../dashboard/state/create-stored-signal.ts'
import { mesh } from '../../../dashboard/state/mesh.ts'
import { namespace } from '../../../dashboard/state/scope.ts'
import type { ProposalList, ProtectionList } from '../schemas.ts'

/** The changes in all namespaces that wait for approval, newest first, without definitions. Undefined until loaded. */
export const proposals = signal<readonly Proposal[] | undefined>(undefined)

/**
 * Whether the mesh uses approvals. Starts with the response of the last visit, so that the menu does not move while the
 * page loads.
 */
const usesApprovals = createStoredSignal('flags.approvals', '')
export const hasApprovals = computed(() => usesApprovals.value !== '')

const root = computed(() => mesh.value?.ruleset.root)
/** The number of the last request, and of the request whose result is shown. */
let asked = 0
let shown = 0

effect(() => {
  // A proposal of this tab appears before the node reports the new root.
  const hasProposed = proposedCount.value > 0
  if (root.value !== undefined || hasProposed) void readApprovals(namespace.value)
})

/**
 * Reads the protections and the proposals, which change with the ruleset. Lets earlier requests finish, because a busy
 * mesh can change during every request.
 */
async function readApprovals(space: string): Promise<void> {
  const turn = ++asked
  const isWanted = () => turn > shown && space === namespace.peek()
  const options = { query: { namespace: space } }
  try {
    const [held, open] = await Promise.all([
      callApi<ProtectionList>('/protections', options),
      callApi<ProposalList>('/proposals'),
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
    // Without a response, reviewers would see no proposal.
    const waitMs = getRetryDelayMs(error)
    if (waitMs !== undefined) setTimeout(() => turn < asked || readApprovals(space), waitMs)
  }
}
