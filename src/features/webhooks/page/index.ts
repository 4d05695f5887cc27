import type { PageFeature } from '../../../dashboard/page-feature.ts'
import { root } from '../../../dashboard/root.ts'

export const webhooksPage: PageFeature = {
  screens: [
    {
      path: `${root}/ui/webhooks`,
      label: 'Webhooks',
      icon: 'webhooks',
      group: 'administration',
      before: 'import',
      role: 'admin',
      load: async () => (await import('./webhooks.tsx')).WebhooksScreen,
    },
  ],
}
