import type { Feature } from '../../node/feature.ts'
import { launchDarklyFormat } from './launchdarkly-format.ts'
import { launchDarklyRoutes } from './launchdarkly-routes.ts'

/** Serves LaunchDarkly's SDKs. */
export const launchDarkly: Feature = { sdkFormat: launchDarklyFormat, sdkRoutes: launchDarklyRoutes }
