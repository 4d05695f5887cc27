import { root } from '../../../dashboard/root.ts'
import type { FeatureScreen } from '../../../dashboard/screens/feature-screen.ts'

export const webhooksScreen: FeatureScreen = {
  path: `${root}/ui/webhooks`,
  label: 'Webhooks',
  icon: 'webhooks',
  before: 'import',
  role: 'admin',
  load: async () => (await import('./webhooks.tsx')).WebhooksScreen,
}
