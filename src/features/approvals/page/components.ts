/** The components that the page loads later. Each dynamic import costs a request, so they share this one. */

export { ProposalScreen } from './proposal.tsx'
export { ProposalsScreen } from './proposals.tsx'
export { ProposeDialog } from './propose-dialog.tsx'
export { FlagProposals } from './proposed-change.tsx'
export { Protection } from './protection.tsx'
