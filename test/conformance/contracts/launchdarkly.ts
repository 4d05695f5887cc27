import type { Source } from './source.ts'

export const sources: readonly Source[] = [
  {
    name: 'LaunchDarkly, REST API migration guide',
    url: 'https://launchdarkly.com/docs/guides/api/api-migration-guide',
    version: '20240415',
    read: '2026-12-23',
  },
  {
    name: 'LaunchDarkly, js-sdk-common, errors',
    url: 'https://github.com/launchdarkly/js-core',
    version: '2.26.1',
    read: '2026-12-23',
  },
  {
    name: 'LaunchDarkly, SDK for Android, StandardEndpoints and data sources',
    url: 'https://github.com/launchdarkly/android-client-sdk',
    version: '5.15.0',
    read: '2026-12-26',
  },
  {
    name: 'LaunchDarkly, SDK for iOS, DarklyService and HTTPHeaders',
    url: 'https://github.com/launchdarkly/ios-client-sdk',
    version: '9.11.0',
    read: '2026-12-26',
  },
  {
    name: 'LaunchDarkly, SDK for Flutter, default paths and serialization',
    url: 'https://github.com/launchdarkly/flutter-client-sdk',
    version: '4.20.0',
    read: '2026-12-26',
  },
  {
    name: 'LaunchDarkly, SDK for PHP, models and events',
    url: 'https://github.com/launchdarkly/php-server-sdk',
    version: '6.8.2',
    read: '2026-12-26',
  },
]

/** After these errors and 5xx, SDKs try again. After all others, they stop until their process restarts. */
export const passingStatuses = [400, 408, 429] as const

/** The only version of the REST API from 2027 on. Older tokens keep another one unless a request names it. */
export const apiVersion = '20240415'

const json = { 'content-type': 'application/json' }
const jsonInUtf8 = { 'content-type': 'application/json; charset=utf-8' }

/** A request of an SDK for apps. `CONTEXT` in a path is the context in base64url. Other requests have it as body. */
type AppRequest = readonly [method: string, path: string, headers?: Readonly<Record<string, string>>]

/** How the SDKs for apps send their key, ask for flags and report events. */
export const appSdks: Readonly<
  Record<string, { readonly keyPrefix: string; readonly flags: readonly AppRequest[]; readonly events: string[] }>
> = {
  Android: {
    keyPrefix: '',
    flags: [
      ['GET', '/msdk/evalx/contexts/CONTEXT'],
      ['REPORT', '/msdk/evalx/context', jsonInUtf8],
      ['GET', '/meval/CONTEXT'],
      ['REPORT', '/meval', jsonInUtf8],
      ['GET', '/sdk/poll/eval/CONTEXT'],
      ['REPORT', '/sdk/poll/eval', jsonInUtf8],
      ['GET', '/sdk/stream/eval/CONTEXT'],
      ['REPORT', '/sdk/stream/eval', jsonInUtf8],
    ],
    events: ['/mobile/events/bulk', '/mobile/events/diagnostic'],
  },
  iOS: {
    keyPrefix: 'api_key ',
    flags: [
      ['GET', '/msdk/evalx/contexts/CONTEXT'],
      // The SDK sets no media type.
      ['REPORT', '/msdk/evalx/context'],
      ['GET', '/meval/CONTEXT'],
      ['REPORT', '/meval'],
    ],
    events: ['/mobile/events/bulk', '/mobile/events/diagnostic'],
  },
  Flutter: {
    keyPrefix: '',
    flags: [
      ['GET', '/msdk/evalx/contexts/CONTEXT'],
      ['REPORT', '/msdk/evalx/context', json],
      ['GET', '/meval/CONTEXT'],
      // The default of Dart's HTTP client.
      ['REPORT', '/meval', { 'content-type': 'text/plain; charset=utf-8' }],
      ['GET', '/sdk/poll/eval/CONTEXT'],
      ['POST', '/sdk/poll/eval', json],
      ['GET', '/sdk/stream/eval/CONTEXT'],
      ['POST', '/sdk/stream/eval', json],
    ],
    events: ['/mobile', '/mobile/events/diagnostic'],
  },
}

/** The fields of each kind of reason, with their types. The SDK for Flutter throws if one is missing. */
export const reasonFields = {
  OFF: {},
  FALLTHROUGH: {},
  TARGET_MATCH: {},
  RULE_MATCH: { ruleIndex: 'number', ruleId: 'string' },
  PREREQUISITE_FAILED: { prerequisiteKey: 'string' },
} as const

/** The fields that the SDK for PHP reads without a default. */
export const phpFields = {
  flag: 'key version on prerequisites salt targets rules fallthrough offVariation variations deleted'.split(' '),
  clause: ['attribute', 'op', 'values', 'negate'],
  segment: ['key', 'version', 'included', 'excluded', 'salt', 'rules', 'deleted'],
}

/** The header with which the SDK for PHP sends an event for each evaluation instead of a summary. */
export const unsummarizedHeader = 'x-launchdarkly-unsummarized'
