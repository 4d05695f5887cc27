import type { ProposalStatus, Proposals } from '../../../catalog/approvals/ports.ts'

/**
 * Reads the proposals before a change of a protection. Returns a function for afterwards, which returns a warning if
 * the change has ended their wait for approvals.
 */
export async function watchProposals(proposals: Pick<Proposals, 'list'>): Promise<() => Promise<string | undefined>> {
  const waiting = new Set((await proposals.list()).filter(isWaiting).map(({ id }) => id))
  return async () => {
    if (waiting.size === 0) return undefined
    const isReleased = (one: ProposalStatus) => waiting.has(one.id) && isApplicable(one)
    const { length } = (await proposals.list()).filter(isReleased)
    if (length === 0) return undefined
    return `everyone with the role write can now apply ${length} ${length === 1 ? 'proposal' : 'proposals'} without further approval: see flags-mesh proposals`
  }
}

function isWaiting({ state, required }: ProposalStatus): boolean {
  return state === 'open' && required > 0
}

function isApplicable({ state, required }: ProposalStatus): boolean {
  return state === 'approved' || (state === 'open' && required === 0)
}
