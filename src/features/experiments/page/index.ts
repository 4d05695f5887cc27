import './experiments.css'
import type { PageFeature } from '../../../dashboard/page-feature.ts'
import { useGuards } from './use-guards.ts'

const components = () => import('./components.ts')

export const experimentsPage: PageFeature = {
  flagTabs: [{ name: 'experiment', label: 'Experiment', load: async () => (await components()).Experiment }],
  panels: [
    // The results decide the next step of a rollout, so they precede the counts of evaluations.
    { place: 'rollout', order: -1, load: async () => (await components()).RolloutResults },
    { place: 'flag actions', load: async () => (await components()).Release },
    { place: 'stop', load: async () => (await components()).Resume },
    { place: 'offers', load: async () => (await components()).AddGuard },
    { place: 'targeting', load: async () => (await components()).ExistingGuards },
  ],
  useGuards,
}
