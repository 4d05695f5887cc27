import './experiments.css'
import type { PageFeature } from '../../../dashboard/page-feature.ts'

const components = () => import('./components.ts')

export const experimentsPage: PageFeature = {
  flagTabs: [{ name: 'experiment', label: 'Experiment', load: async () => (await components()).Experiment }],
  panels: [
    // The results decide the next step of a rollout, so they precede the counts of evaluations.
    { place: 'rollout', order: -1, load: async () => (await components()).RolloutResults },
  ],
}
