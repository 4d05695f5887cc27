import './approvals.css'
import type { PageFeature } from '../../../dashboard/page-feature.ts'
import { proposalsPath } from '../../../dashboard/screens/paths.ts'
import { hasApprovals, proposals } from './state.ts'

const components = () => import('./components.ts')

export const approvalsPage: PageFeature = {
  screens: [
    {
      path: proposalsPath,
      label: 'Proposals',
      icon: 'proposals',
      group: 'release',
      before: 'now',
      isShown: () => hasApprovals.value,
      pendingCount: () => proposals.value?.filter(({ state }) => state === 'open').length ?? 0,
      load: async () => (await components()).ProposalsScreen,
      item: { load: async () => (await components()).ProposalScreen },
    },
  ],
  panels: [
    { place: 'flag header', load: async () => (await components()).FlagProposals },
    { place: 'environments', load: async () => (await components()).Protection },
    { place: 'overlay', load: async () => (await components()).ProposeDialog },
  ],
}
