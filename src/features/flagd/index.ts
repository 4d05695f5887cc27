import type { Feature } from '../../node/feature.ts'
import { flagdFormat } from './sdk-format.ts'

/** Serves the providers of flagd. */
export const flagd: Feature = { sdkFormat: flagdFormat }
