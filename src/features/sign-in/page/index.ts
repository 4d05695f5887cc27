import type { PageFeature } from '../../../dashboard/page-feature.ts'
import { root } from '../../../dashboard/root.ts'

export const signInPage: PageFeature = {
  screens: [
    {
      path: `${root}/ui/people`,
      label: 'People',
      icon: 'people',
      group: 'administration',
      before: 'import',
      role: 'admin',
      load: async () => (await import('./people.tsx')).PeopleScreen,
    },
  ],
}
