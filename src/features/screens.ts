import type { PageFeature } from '../dashboard/page-feature.ts'
import { approvalsPage } from './approvals/page/index.ts'
import { experimentsPage } from './experiments/page/index.ts'
import { releasesPage } from './releases/page/index.ts'
import { signInPage } from './sign-in/page/index.ts'
import { usagePage } from './usage/page/index.ts'
import { webhooksPage } from './webhooks/page/index.ts'

/** What features add to the dashboard, in tab and sidebar order. */
export const pageFeatures: readonly PageFeature[] = [
  approvalsPage,
  usagePage,
  experimentsPage,
  releasesPage,
  signInPage,
  webhooksPage,
]
