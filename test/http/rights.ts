/**
 * What each kind of API key may request, and what the responses show. `rights.test.ts` compares the API with this
 * table, and the table in `docs/reference/security.md` is made from it.
 */

/** Keys by rising rights. The restricted ones have the role `admin`. */
export const kinds = [
  'no key',
  'stream token',
  'browser key',
  'evaluate',
  'read',
  'write',
  'admin',
  'one namespace',
  'one environment',
] as const
export type Kind = (typeof kinds)[number]

/** What a response can show. */
export const contents = [
  'user ids',
  'descriptions',
  'authors',
  'other environments',
  'other namespaces',
  'webhook URLs',
] as const
export type Content = (typeof contents)[number]

/** What keys never see. A key for one environment sees the authors of its own changes. */
export const hidden: Readonly<Record<Kind, readonly Content[]>> = {
  'no key': contents,
  'stream token': contents,
  'browser key': ['user ids', 'descriptions', 'authors'],
  evaluate: [],
  read: ['webhook URLs'],
  write: ['webhook URLs'],
  admin: [],
  'one namespace': ['other namespaces', 'webhook URLs'],
  'one environment': ['other environments', 'authors', 'webhook URLs'],
}

const restricted: readonly Kind[] = ['one namespace', 'one environment']
const from = (lowest: Kind, more: readonly Kind[] = restricted): readonly Kind[] => [
  ...kinds.slice(kinds.indexOf(lowest), kinds.indexOf('admin') + 1),
  ...more,
]

export interface Right {
  readonly what: string
  /** Who may send these requests. All others get 401 without a valid key, and 403 with one. */
  readonly allowed: readonly Kind[]
  /** Request -> what its response shows to a key that sees everything. */
  readonly requests: Readonly<Record<string, readonly Content[]>>
}

const inForce = ['user ids', 'descriptions', 'authors'] as const
const definition = ['user ids', 'descriptions', 'other environments'] as const
const whole = [...inForce, 'other environments'] as const
const none: readonly Content[] = []

function unleashFrontend(path: string): Right['requests'] {
  const requests = [
    ...['', '/all', '/features/:name'].map((end) => `GET ${path}${end}`),
    ...['', '/all'].map((end) => `POST ${path}${end}`),
    ...['/client', '/all/client'].flatMap((end) => [`POST ${path}${end}/metrics`, `POST ${path}${end}/register`]),
  ]
  return Object.fromEntries(requests.map((request) => [request, none]))
}

/** SDKs of LaunchDarkly in browsers and apps. */
const launchDarklyClients = {
  'GET /ld/eval/:id/*': none,
  'GET /ld/meval/*': none,
  'GET /ld/mping': none,
  'GET /ld/msdk/evalx/contexts/*': none,
  'GET /ld/msdk/evalx/users/*': none,
  'GET /ld/ping/:id': none,
  'GET /ld/sdk/evalx/:id/contexts/*': none,
  'GET /ld/sdk/evalx/:id/users/*': none,
  'GET /ld/sdk/goals/:id': none,
  'GET /ld/sdk/poll/eval/*': none,
  'GET /ld/sdk/stream/eval/*': none,
  'POST /ld/events/bulk/:id': none,
  'POST /ld/events/diagnostic/:id': none,
  'POST /ld/mobile': none,
  'POST /ld/mobile/events': none,
  'POST /ld/mobile/events/bulk': none,
  'POST /ld/mobile/events/diagnostic': none,
  'POST /ld/sdk/poll/eval': none,
  'POST /ld/sdk/stream/eval': none,
  'REPORT /ld/eval/:id': none,
  'REPORT /ld/meval': none,
  'REPORT /ld/msdk/evalx/context': none,
  'REPORT /ld/msdk/evalx/user': none,
  'REPORT /ld/sdk/evalx/:id/context': none,
  'REPORT /ld/sdk/evalx/:id/user': none,
  'REPORT /ld/sdk/poll/eval': none,
  'REPORT /ld/sdk/stream/eval': none,
}

export const rights: readonly Right[] = [
  {
    what: 'See node health, the API documentation and the dashboard',
    allowed: kinds,
    requests: {
      'GET /': none,
      'GET /ui/*': none,
      'GET /client.tgz': none,
      'GET /clients/go.tar.gz': none,
      'GET /clients/java.tar.gz': none,
      'GET /clients/python.tar.gz': none,
      'GET /docs': none,
      'GET /docs/:asset': none,
      'GET /health': none,
      'GET /health/live': none,
      'GET /health/ready': none,
      'GET /internal-backstage/health': none,
      'GET /internal-backstage/ready': none,
      'GET /login': none,
      'DELETE /login': none,
      'GET /openapi.json': none,
      'GET /schema/flag.json': none,
      'POST /edge/validate': none,
      'POST /mesh/bulk': none,
    },
  },
  {
    what: 'Sign in with the identity provider',
    allowed: kinds,
    requests: {
      'GET /sign-in': none,
      'POST /sign-in/begin': none,
      'POST /sign-in/device': none,
      'POST /sign-in/device/finish': none,
      'POST /sign-in/ended': none,
      'POST /sign-in/finish': none,
      'POST /sign-in/renew': none,
    },
  },
  {
    what: 'Log in to the dashboard',
    allowed: from('read'),
    requests: { 'POST /login': none },
  },
  {
    what: 'Get notified when flags change',
    allowed: from('stream token'),
    requests: { 'GET /ofrep/v1/stream': none, 'GET /stream': inForce },
  },
  {
    what: 'Evaluate flags, and report evaluations and events',
    allowed: from('browser key'),
    requests: {
      ...unleashFrontend('/api/frontend'),
      ...unleashFrontend('/api/proxy'),
      ...launchDarklyClients,
      'GET /features': none,
      'GET /flags/*': none,
      'GET /flags/:key/evaluate': none,
      'GET /whoami': ['other namespaces'],
      'POST /mcp': none,
      'POST /evaluate': none,
      'POST /evaluate/batch': none,
      'POST /ofrep/v1/evaluate/flags': none,
      'POST /ofrep/v1/evaluate/flags/': none,
      'POST /ofrep/v1/evaluate/flags/*': none,
      'POST /ofrep/v1/evaluate/flags/:key': none,
      'POST /stream': none,
      'POST /stream/results': none,
      'POST /track': none,
      'POST /usage': none,
    },
  },
  {
    what: 'Read the rules of an environment',
    allowed: from('browser key'),
    requests: { 'GET /openfeature/v0/manifest': ['descriptions'], 'GET /ruleset': inForce },
  },
  {
    what: 'Read the rules in a third-party format',
    allowed: from('evaluate'),
    requests: {
      'GET /api/client/delta': ['user ids', 'descriptions'],
      'GET /api/client/features': ['user ids', 'descriptions'],
      'GET /api/client/features/:name': ['user ids', 'descriptions'],
      'GET /api/client/streaming': ['user ids', 'descriptions'],
      'POST /api/client/metrics': none,
      'POST /api/client/register': none,
      'POST /v1/data/collector': none,
      'POST /v1/flag/configuration': ['user ids'],
      'GET /ld/all': ['user ids'],
      'GET /ld/sdk/poll': ['user ids'],
      'GET /ld/sdk/stream': ['user ids'],
      'GET /ld/sdk/flags/*': ['user ids'],
      'GET /ld/sdk/flags': ['user ids'],
      'GET /ld/sdk/latest-all': ['user ids'],
      'GET /ld/sdk/segments/*': ['user ids'],
      'POST /ld/bulk': none,
      'POST /ld/diagnostic': none,
    },
  },
  {
    what: 'Read flags, segments, history and usage',
    allowed: from('read'),
    requests: {
      'GET /audit': [...whole, 'other namespaces'],
      'GET /export': [...definition, 'other namespaces'],
      'GET /export/omitted': none,
      'GET /flag-stream': whole,
      'GET /flags': whole,
      'GET /flags/:key': whole,
      'GET /flags/:key/audit': whole,
      'GET /flags/:key/experiment': none,
      'GET /flags/:key/guards': none,
      'GET /flags/:key/history': ['authors', 'other environments'],
      'GET /flags/:key/history/:version': definition,
      'GET /flags/:key/reach': none,
      'GET /flags/:key/usage': none,
      'GET /guards': none,
      'GET /guards/events': none,
      'GET /mesh': none,
      'GET /proposals': none,
      'GET /proposals/:id': none,
      'GET /environments': none,
      'GET /protections': none,
      'GET /freezes': none,
      'GET /search': ['descriptions', 'other namespaces'],
      'GET /status': ['other namespaces'],
      'GET /stops': ['authors', 'other environments'],
      'GET /key-patterns': none,
      'GET /default-algorithms': none,
      'GET /reports/changes': ['authors', 'other environments', 'other namespaces'],
      'GET /reports/diff': none,
      'GET /segments': ['user ids', 'descriptions'],
      'GET /segments/:key': ['user ids', 'descriptions'],
      'GET /segments/:key/history': none,
      'GET /segments/:key/history/:version': ['user ids', 'descriptions'],
      'GET /usage': ['other namespaces'],
      'GET /usage/environments': none,
      'POST /whatif': none,
    },
  },
  {
    what: 'Read reports that need all environments',
    allowed: from('read', ['one namespace']),
    requests: { 'GET /reports/stale': ['other namespaces'] },
  },
  {
    what: 'Read node-wide data',
    allowed: from('read', []),
    requests: { 'GET /audit/verify': none, 'GET /metrics': ['other namespaces'] },
  },
  {
    what: 'Change the settings of an environment',
    allowed: from('write'),
    requests: {
      'PATCH /flags': none,
      'PATCH /flags/:key': definition,
      'POST /flags/:key/rollback': whole,
      'POST /flags/:key/rollout': definition,
      'POST /flags/:key/history/:version/reason': definition,
      'POST /guards/preview': none,
      'POST /import': none,
      'POST /undo': none,
      'PUT /flags/:key': definition,
    },
  },
  {
    what: 'Change settings shared by all environments',
    allowed: from('write', ['one namespace']),
    requests: {
      'DELETE /environments/:environment': none,
      'DELETE /flags/:key': none,
      'DELETE /segments/:key': none,
      'PATCH /segments/:key': ['user ids', 'descriptions'],
      'POST /flags': none,
      'POST /flags/:key/rename': none,
      'POST /users/remove': none,
      'POST /segments': none,
      'POST /segments/:key/history/:version/reason': ['user ids', 'descriptions'],
      'POST /segments/:key/promote': none,
      'POST /segments/:key/rollback': ['user ids', 'descriptions'],
      'POST /segments/:key/users': ['user ids', 'descriptions'],
      'PUT /environments/:environment': none,
      'PUT /segments/:key': ['user ids', 'descriptions'],
    },
  },
  {
    what: 'Apply approved proposals. Only people approve them',
    allowed: from('write'),
    requests: {
      'DELETE /proposals/:id': none,
      'POST /proposals/:id/apply': none,
      'POST /proposals/:id/approve': none,
      'POST /proposals/:id/decline': none,
    },
  },
  {
    what: 'Report an alert, with the key in the URL',
    allowed: kinds,
    requests: { 'POST /alerts/:secret': none },
  },
  {
    what: 'Manage API keys. Restricted keys manage keys within their restrictions',
    allowed: from('admin'),
    requests: { 'DELETE /keys/:id': none, 'GET /keys': ['authors', 'other namespaces'], 'POST /keys': none },
  },
  {
    what: 'Manage grants for people and CI jobs, and end sessions',
    allowed: from('admin', []),
    requests: {
      'DELETE /grants/:id': none,
      'DELETE /sessions/:who': none,
      'GET /grants': ['other namespaces'],
      'GET /sessions': none,
      'POST /grants': none,
    },
  },
  {
    what: 'Remove dead nodes from the cluster',
    allowed: from('admin', []),
    requests: { 'DELETE /mesh/members/:id': none },
  },
  {
    what: 'Save the audit log, manage webhooks, protected and frozen environments, and key patterns',
    allowed: from('admin', []),
    requests: {
      'DELETE /hooks/:id': none,
      'DELETE /protections/:environment': none,
      'GET /hooks': ['webhook URLs'],
      'GET /hooks/:id/deliveries': none,
      'POST /hooks/:id/deliveries/:message/again': none,
      'POST /hooks': none,
      'POST /hooks/:id/test': none,
      'PUT /protections/:environment': none,
      'PUT /freezes/:environment': none,
      'DELETE /freezes/:environment': none,
      'PUT /default-algorithms/:namespace': none,
      'PUT /key-patterns/:namespace': none,
      'DELETE /key-patterns/:namespace': none,
      'POST /init': none,
      'GET /backup': none,
      'POST /restore': none,
      'GET /audit/export': [...whole, 'other namespaces'],
    },
  },
]

/** The table of `docs/reference/security.md`. The OpenAPI document lists the routes with their roles. */
export function rightsAsMarkdown(): string {
  const row = (cells: readonly string[]) => `| ${cells.join(' | ')} |`
  const lines = rights.map(({ what, allowed }) => {
    const [lowest = ''] = allowed
    const kept = restricted.filter((kind) => allowed.includes(kind))
    return [what, lowest, kept.length === restricted.length ? 'yes' : kept.join(', ') || 'no']
  })
  const hides = kinds.slice(2).flatMap((kind) => (hidden[kind].length > 0 ? [[kind, hidden[kind].join(', ')]] : []))
  return [
    row(['Right', 'Lowest key', 'Restricted admin key']),
    '|---|---|---|',
    ...lines.map(row),
    '',
    row(['Key', 'Never sees']),
    '|---|---|',
    ...hides.map(row),
  ].join('\n')
}
