import type { PageFeature } from '../../../dashboard/page-feature.ts'
import { useGuards } from './use-guards.ts'
import './releases.css'

const components = () => import('./components.ts')

export const releasesPage: PageFeature = {
  panels: [
    { place: 'release', load: async () => (await components()).ReleaseProgress },
    { place: 'experiment', load: async () => (await components()).ExperimentGuards },
    { place: 'flag actions', load: async () => (await components()).Release },
    { place: 'stop', load: async () => (await components()).Resume },
    { place: 'offers', load: async () => (await components()).AddGuard },
    { place: 'targeting', load: async () => (await components()).ExistingGuards },
  ],
  useGuards,
}
