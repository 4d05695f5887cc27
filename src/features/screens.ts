import type { FeatureScreen } from '../dashboard/screens/feature-screen.ts'
import { webhooksScreen } from './webhooks/page/index.ts'

/** The screens of features. */
export const featureScreens: readonly FeatureScreen[] = [webhooksScreen]
