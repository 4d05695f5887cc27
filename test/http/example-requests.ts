/** The objects that paths name. */
export interface Named {
  /** Versions of the flag and of the segment. */
  readonly flag: string
  readonly segment: string
  readonly hook: string
  readonly key: string
}

const context = { targetingKey: 'user' }
export const contextBody = { context }
/** Requests need a body, and some a query. */
export interface Sent {
  readonly query?: string
  readonly body?: unknown
}
const evaluating: Sent = { body: contextBody }
/** What each request sends, if it needs a body or a query. */
export const fixed: Readonly<Record<string, Sent>> = {
  'GET /reports/diff': { query: 'environments=qa,qa' },
  'GET /reports/changes': { query: 'since=2020-01-01T00:00:00Z' },
  'GET /stream': { query: 'definitions=true' },
  'PATCH /flags/:key': { body: { environments: { qa: { enabled: false } } } },
  'PATCH /segments/:key': { body: { excluded: ['somebody'] } },
  'POST /edge/validate': { body: { tokens: [] } },
  'POST /evaluate': { body: { flagKey: 'vip', context } },
  'POST /evaluate/batch': { body: { requests: [{ flagKey: 'vip', context }] } },
  'POST /stream/results': evaluating,
  'POST /flags': { body: { key: 'new' } },
  'POST /flags/:key/rename': { query: 'dryRun=true', body: { to: 'renamed' } },
  'POST /flags/:key/rollout': { body: { percentage: 10, environment: 'qa' } },
  'POST /grants': { body: { claim: 'groups', value: 'shop', role: 'read' } },
  'POST /hooks': { body: { url: 'https://ci.example/', events: ['flag.changed'] } },
  'POST /mesh/bulk': { body: Buffer.from([0xf1]) },
  'POST /ofrep/v1/evaluate/flags': evaluating,
  'POST /ofrep/v1/evaluate/flags/': evaluating,
  'POST /ofrep/v1/evaluate/flags/*': evaluating,
  'POST /ofrep/v1/evaluate/flags/:key': evaluating,
  'POST /segments': { body: { key: 'new' } },
  'POST /segments/:key/promote': { query: 'environment=staging' },
  'POST /segments/:key/users': { body: { add: ['another'] } },
  'POST /track': { body: { events: [{ event: 'buy', context }] } },
  'PATCH /flags': { body: {} },
  'POST /undo': { body: { version: 'x' } },
  'POST /usage': { body: { client: 'c', sequence: 1, counts: [{ flag: 'vip', reason: 'STATIC', count: 1 }] } },
  'POST /users/remove': { body: { id: 'nobody' } },
  'POST /guards/preview': { body: { query: 'errors', op: '>', limit: 1 } },
  'POST /whatif': { body: { flag: { key: 'vip' }, contexts: [context] } },
}

/** Returns the path of a request about the flag `vip` or the segment `friends`. */
export function pathOf(request: string, { flag, segment, hook, key }: Named): string {
  const [, path = ''] = request.split(' ')
  const isSegment = path.startsWith('/segments')
  return path
    .replace(':key', isSegment ? 'friends' : 'vip')
    .replace(':name', 'vip')
    .replace(':version', isSegment ? segment : flag)
    .replace(':id', path.startsWith('/hooks') ? hook : key)
    .replace(':who', 'ada')
    .replace(':asset', 'start.js')
    .replace(/^(\/ld\/.*(?:eval|contexts|users).*)\*$/, `$1${Buffer.from('{"key":"ada"}').toString('base64url')}`)
    .replace('/ld/sdk/flags/*', '/ld/sdk/flags/vip')
    .replace('/ld/sdk/segments/*', '/ld/sdk/segments/friends')
    .replace(/^\/flags\/\*$/, '/flags/team/vip/evaluate')
    .replace(/flags\/\*$/, 'flags/team/vip')
}
