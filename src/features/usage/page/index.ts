import { seesAllEnvironments } from '../../../dashboard/state/scope.ts'
import './usage.css'
import type { PageFeature } from '../../../dashboard/page-feature.ts'
import { root } from '../../../dashboard/root.ts'
import { useDay, useFlagUsage, useStaleFlags } from './use-usage.ts'

const stalePath = `${root}/ui/stale`
const components = () => import('./components.ts')
const loadUsage = async () => (await components()).Usage

export const usagePage: PageFeature = {
  screens: [
    {
      path: stalePath,
      label: 'Stale flags',
      icon: 'stale',
      group: 'organize',
      needsFlags: true,
      isShown: seesAllEnvironments,
      load: async () => (await components()).StaleScreen,
    },
  ],
  flagTabs: [{ name: 'usage', label: 'Usage', load: loadUsage }],
  panels: [{ place: 'rollout', load: loadUsage }],
  usage: { useDay, useFlagUsage, useStaleFlags, stalePath },
}
