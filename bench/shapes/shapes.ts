import { flags, oneFlag, type User } from '../support/company.ts'
import type { Namespace } from '../support/company-node.ts'
import type { Request } from '../support/send-requests.ts'
import type { Traffic } from '../support/traffic.ts'

/** The servers of the benchmark. */
export type Server =
  | 'node'
  | 'sizes'
  | 'workers'
  | 'isolated'
  | 'tls'
  | 'traced'
  | 'tracedWorkers'
  | 'streams'
  | 'streamsWorkers'
  | 'http'
  | 'https'
  | 'httpThreads'

/** A kind of request that production sends. */
export interface Shape {
  readonly label: string
  /** Default: `node`. A bare server sends the response that `node` gives to the first request. */
  readonly server?: Server
  /** Default: `shop`. */
  readonly namespace?: Namespace
  /** Default: `service`. */
  readonly traffic?: Traffic
  /** The number of API keys that take turns. Default: 1. */
  readonly keys?: number
  /** The properties of the key, apart from those of a service in production. */
  readonly key?: object
  /** Returns the request of a user. The other shapes are events of streams, which their clients may confirm. */
  readonly request: ((user: User, index: number) => Request) | 'event' | 'confirmation' | 'reconnection'
  /** Default: 200. For 304, each request has the entity tag of an earlier response. */
  readonly status?: 204 | 304 | 404
  readonly reconnects?: true
  /** The maximum processor time, as a multiple of that of another shape. A reference has no maximum. */
  readonly goal?: readonly [times: number | undefined, of: string]
}

const ofrep = '/ofrep/v1/evaluate/flags'
const to =
  (path: string, headers?: Request['headers']) =>
  (context: User): Request => ({ path, headers, body: { context } })

const one = to(`${ofrep}/${oneFlag.key}`)
const all = to(ofrep)
/** A prefix of 11 flags. */
const prefix = flags
  .map(({ key }) => key.replace(/(?<=-\d)\d*$/, ''))
  .find((start) => flags.filter(({ key }) => key.startsWith(start)).length === 11)

const browser = { namespace: 'tested', traffic: 'browser', key: { browser: true } } as const
const gzip = { 'accept-encoding': 'gzip' }

function byGet({ targetingKey: user_id, orders, ...texts }: User): Request {
  const query = new URLSearchParams({ user_id, orders: String(orders), ...texts })
  return { method: 'GET', path: `/flags/${oneFlag.key}/evaluate?${query}` }
}

function byPost(context: User): Request {
  return { path: '/evaluate', body: { flagKey: oneFlag.key, context } }
}

/** Leaves out a different subset of the attributes each time. */
function withOtherAttributes({ targetingKey, ...attributes }: User, index: number): Request {
  const kept = Object.entries(attributes).filter((_, bit) => index & (1 << bit))
  return { path: `${ofrep}/${oneFlag.key}`, body: { context: { targetingKey, ...Object.fromEntries(kept) } } }
}

function preflight(): Request {
  const headers = {
    'access-control-request-method': 'POST',
    'access-control-request-headers': 'content-type,x-api-key',
  }
  return { method: 'OPTIONS', path: ofrep, headers }
}

function fromUnleash({ targetingKey: userId, ...properties }: User): Request {
  const fields = Object.entries(properties).map(([name, value]) => [`properties[${name}]`, String(value)])
  const query = new URLSearchParams([['appName', 'shop'], ['userId', userId], ...fields] as [string, string][])
  return { method: 'GET', path: `/api/frontend?${query}` }
}

function fromLaunchDarkly({ targetingKey: key, ...attributes }: User): Request {
  const context = Buffer.from(JSON.stringify({ kind: 'user', key, ...attributes })).toString('base64url')
  return { method: 'GET', path: `/ld/msdk/evalx/contexts/${context}` }
}

const closing = { request: to(`${ofrep}/${oneFlag.key}`, { connection: 'close' }), reconnects: true } as const
const oneTested = { namespace: 'tested', request: one } as const
const polling = { ...browser, request: all, status: 304 } as const
const confirming = { namespace: 'five', request: 'confirmation' } as const
const page = { ...browser, request: to(ofrep, { 'accept-encoding': 'identity' }) } as const
const five = { namespace: 'five', request: all } as const

/** Numbers of flags with a plain percentage. Each has a namespace at the server `sizes`. */
export const plainSizes = [5, 350, 1_000, 1_001, 10_000] as const

function plain(size: (typeof plainSizes)[number], goal?: Shape['goal']): Shape {
  const label = `${size.toLocaleString('en')} plain percentages`
  return { label, server: 'sizes', namespace: `plain-${size}`, request: all, goal }
}

function features({ targetingKey }: User): Request {
  return { method: 'GET', path: `/features?user=${targetingKey}` }
}

export const shapes: Readonly<Record<string, Shape>> = {
  bare: { label: 'One flag from bare `node:http`', server: 'http', request: one },
  bareThreads: {
    label: 'One flag from bare `node:http`, two threads',
    server: 'httpThreads',
    request: one,
    goal: [undefined, 'bare'],
  },
  one: { label: 'One flag', request: one, goal: [1, 'bare'] },
  workers: { label: 'One flag, two workers', server: 'workers', request: one, goal: [1.2, 'one'] },
  get: { label: '`GET /flags/:key/evaluate`', request: byGet, goal: [1.5, 'one'] },
  post: { label: '`POST /evaluate`', request: byPost, goal: [1.5, 'one'] },
  generator: { label: 'One flag for a load generator', traffic: 'generator', request: one },
  proxy: { label: 'The same for a service', request: one, goal: [1.2, 'generator'] },
  mixed: {
    label: '30 kinds of services, with 100 keys and 64 context shapes',
    traffic: 'mixed',
    keys: 100,
    request: withOtherAttributes,
    goal: [1.5, 'one'],
  },
  shuffled: {
    label: 'A new header order in every request',
    traffic: 'shuffled',
    request: one,
    goal: [undefined, 'one'],
  },
  fiveGenerator: { label: '5 flags for a load generator', ...five, traffic: 'generator' },
  five: { label: '5 flags', ...five, goal: [1.2, 'fiveGenerator'] },
  fiveBrowser: { label: '5 flags for a browser', ...browser, ...five, goal: [1.35, 'fiveGenerator'] },
  preflight: {
    label: "A browser's CORS preflight",
    ...browser,
    request: preflight,
    status: 204,
    goal: [1, 'fiveBrowser'],
  },
  experiment: { label: 'A flag with an experiment', ...oneTested, goal: [1.5, 'one'] },
  experimentWorkers: { label: 'The same, two workers', ...oneTested, server: 'workers', goal: [1.2, 'experiment'] },
  prefix: { label: '11 flags by `?prefix=`', request: to(`${ofrep}?prefix=${prefix}`), goal: [2.5, 'one'] },
  missing: { label: 'A flag that does not exist', request: to(`${ofrep}/planned`), status: 404, goal: [1.5, 'one'] },
  inherited: {
    label: 'An environment that only inherits',
    key: { environments: ['preview'] },
    request: one,
    goal: [1.5, 'one'],
  },
  isolated: { label: 'A node that has lost its peers', server: 'isolated', request: one, goal: [1.2, 'one'] },
  traced: { label: 'Traces with a sample of 1 %', server: 'traced', request: one, goal: [1.5, 'one'] },
  tracedWorkers: { label: 'The same, two workers', server: 'tracedWorkers', request: one, goal: [1.2, 'traced'] },
  bareConnection: { label: 'A new connection to bare `node:http`', server: 'http', ...closing },
  connection: { label: 'A new connection for each request', ...closing, goal: [1, 'bareConnection'] },
  bareTls: { label: 'One flag from bare `node:https`', server: 'https', request: one },
  tls: { label: 'TLS', server: 'tls', request: one, goal: [1, 'bareTls'] },
  plain1: { ...plain(5, [1, 'bare']), label: 'One plain percentage', request: to(`${ofrep}/flag-1`) },
  plain5: plain(5, [1.25, 'plain1']),
  plain350: plain(350),
  plain1000: plain(1_000),
  plain1001: plain(1_001, [1.2, 'plain1000']),
  plain10000: plain(10_000, [11, 'plain1000']),
  plainFeatures: { ...plain(5, [1.3, 'plain5']), label: '5 plain percentages from `/features`', request: features },
  plainUnleash: {
    ...plain(5, [1.3, 'plain5']),
    label: '5 plain percentages for an Unleash frontend SDK',
    request: fromUnleash,
  },
  plainLaunchDarkly: {
    ...plain(5, [1.3, 'plain5']),
    label: '5 plain percentages for a LaunchDarkly client-side SDK',
    request: fromLaunchDarkly,
  },
  bareAll: { label: '350 flags from bare `node:http`', server: 'http', request: all },
  bareAllThreads: {
    label: '350 flags from bare `node:http`, two threads',
    server: 'httpThreads',
    request: all,
    goal: [undefined, 'bareAll'],
  },
  all: { label: '350 flags', request: all, goal: [2.5, 'bareAll'] },
  allGenerator: { label: '350 flags for a load generator', traffic: 'generator', request: all },
  allService: { label: 'The same for a service', request: all, goal: [1.2, 'allGenerator'] },
  allBrowser: {
    label: '350 flags for a browser, with zstd',
    ...browser,
    namespace: 'shop',
    request: all,
    goal: [1.8, 'allGenerator'],
  },
  allWorkers: { label: '350 flags, two workers', server: 'workers', request: all, goal: [1.2, 'all'] },
  allIsolated: { label: '350 flags, a node without peers', server: 'isolated', request: all, goal: [1.2, 'all'] },
  page: { label: '350 flags for a browser, five with an experiment, uncompressed', ...page, goal: [1.3, 'all'] },
  pageWorkers: { label: 'The same, two workers', ...page, server: 'workers', goal: [1.4, 'all'] },
  compressed: {
    label: 'The same, one worker, with zstd',
    ...browser,
    request: all,
    goal: [1.8, 'all'],
  },
  gzip: { label: 'The same with gzip', ...browser, request: to(ofrep, gzip), goal: [1.8, 'all'] },
  poll: { label: 'A browser polls without a change', ...polling },
  pollWorkers: { label: 'The same, two workers', ...polling, server: 'workers', goal: [1.2, 'poll'] },
  event: { label: 'A change, for each of 500 streams', server: 'streams', request: 'event' },
  eventWorkers: { label: 'The same, two workers', server: 'streamsWorkers', request: 'event', goal: [1.2, 'event'] },
  reconnection: {
    label: 'All clients reconnect together, for each',
    server: 'streams',
    namespace: 'tested',
    request: 'reconnection',
  },
  confirmed: { label: 'A change that each client confirms', server: 'streams', ...confirming },
  confirmedWorkers: {
    label: 'The same, two workers',
    server: 'streamsWorkers',
    ...confirming,
    goal: [1.2, 'confirmed'],
  },
  unleash: {
    label: '350 flags for an Unleash frontend SDK',
    key: { browser: true },
    request: fromUnleash,
    goal: [1.3, 'all'],
  },
  unleashWorkers: {
    label: 'The same, two workers',
    server: 'workers',
    key: { browser: true },
    request: fromUnleash,
    goal: [1.2, 'unleash'],
  },
  launchdarkly: {
    label: '350 flags for a LaunchDarkly client-side SDK',
    key: { browser: true },
    request: fromLaunchDarkly,
    goal: [1.3, 'all'],
  },
  launchdarklyWorkers: {
    label: 'The same, two workers',
    server: 'workers',
    key: { browser: true },
    request: fromLaunchDarkly,
    goal: [1.2, 'launchdarkly'],
  },
}
