import { z } from 'zod'
import type { Source } from './source.ts'

export const sources: readonly Source[] = [
  {
    name: 'unleash-client, lib/repository',
    url: 'https://github.com/Unleash/unleash-node-sdk',
    version: '6.12.1',
    read: '2026-12-23',
  },
  {
    name: 'Unleash, SDK for Android, data and metrics',
    url: 'https://github.com/Unleash/unleash-android-sdk',
    version: '3.3.1',
    read: '2026-12-26',
  },
  {
    name: 'Unleash, SDK for iOS, Toggle and Metrics',
    url: 'https://github.com/Unleash/unleash-ios-sdk',
    version: '95ac828',
    read: '2026-12-26',
  },
  {
    name: 'Unleash, SDK for Flutter, toggles and metrics',
    url: 'https://github.com/Unleash/unleash-flutter-sdk',
    version: '81b3895',
    read: '2026-12-26',
  },
  {
    name: 'Unleash, SDK for PHP, repositories and metrics',
    url: 'https://github.com/Unleash/unleash-php-sdk',
    version: '2.10.1',
    read: '2026-12-26',
  },
]

/** The version of the client specification that SDKs and servers send as `unleash-client-spec`. */
export const specificationVersion = '5.2.0'

/** An evaluated feature with the types that the SDKs for Android, iOS, Flutter and PHP require. */
export const toggleSchema = z.object({
  name: z.string(),
  enabled: z.boolean(),
  impressionData: z.boolean(),
  variant: z.object({
    name: z.string(),
    enabled: z.boolean(),
    feature_enabled: z.boolean(),
    payload: z.object({ type: z.string(), value: z.string() }).optional(),
  }),
})

/** The counts of the SDK for PHP: without variants if it has none, and as a list if their names are 0, 1 and so on. */
export const phpCounts = [
  { yes: 1, no: 0 },
  { yes: 1, no: 0, variants: [1] },
]
