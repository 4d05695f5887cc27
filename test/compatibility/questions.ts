import { assignedUsers, unusualContexts, users } from './contexts.ts'

/** What a release has recorded about its data directory. */
export interface Recording {
  /** Secrets of API keys, by their name. */
  readonly keys: Readonly<Record<string, string>>
  readonly admin: string
  /** Secrets of URLs for alerts, by their name. Since 8042f97. */
  readonly alerts?: Readonly<Record<string, string>>
  /** A time at which the flag "storied" had an earlier version. */
  readonly at: string
  /** When the responses were recorded. */
  readonly openedAt: string
  /** True for the release of November 2026, which lacks some routes. */
  readonly first: boolean
}

export interface ReceivedResponse {
  readonly status: number
  readonly body: unknown
}

/** The question, which is usually a request, and its response. */
export type Responses = Record<string, ReceivedResponse>

interface Request {
  readonly method: 'GET' | 'POST' | 'PATCH'
  readonly path: string
  readonly body?: unknown
  /** By default those of the administrator. */
  readonly headers?: Readonly<Record<string, string>>
}

interface Reply {
  readonly status: number
  readonly json: Record<string, unknown>
  readonly etag: string | null
}

type Flag = Readonly<Record<string, unknown>> & { readonly key: string }

/** Fields that depend on the time or the process, texts for people, and digests. They are not compared. */
const ignoredFields = new Set([
  'evaluated_at',
  'lastUsedAt',
  'lastUsed',
  'lastEvaluatedAt',
  'requestId',
  'asOf',
  'generatedAt',
  'title',
  'detail',
  'details',
  'message',
  'errorDetails',
  'error_details',
  'root',
  'digest',
  'eventStreams',
])

const encode = encodeURIComponent

/** Sends a node every question about the data set of fill.ts. Add new questions before those that write. */
export async function askAll(url: string, recording: Recording): Promise<Responses> {
  const questioner = new Questioner(url, recording)
  if (!recording.first) await questioner.askUsage()
  const flags = await questioner.askStored()
  await questioner.askEvaluations(flags)
  await questioner.askHistory()
  await questioner.askAccess()
  if (!recording.first) await questioner.askSecondRelease()
  await questioner.askThirdRelease()
  if (recording.alerts) {
    await questioner.askStoredRules()
    await questioner.askWrites(recording.alerts)
  }
  await questioner.askDefaultAlgorithms()
  await questioner.askEmergency()
  await questioner.askReleases()
  await questioner.askStaged()
  return questioner.answers
}

/** Sends a node only the questions about stored data, which does not depend on the time. */
export async function askStored(url: string, recording: Recording): Promise<Responses> {
  const questioner = new Questioner(url, recording)
  await questioner.askStored()
  return questioner.answers
}

/** Sends a node the questions about the data of `fillDeclared`. */
export async function askDeclared(url: string, recording: Recording): Promise<Responses> {
  const questioner = new Questioner(url, recording)
  await questioner.askDeclared()
  return questioner.answers
}

class Questioner {
  readonly answers: Responses = {}
  readonly #url: string
  readonly #recording: Recording

  constructor(url: string, recording: Recording) {
    this.#url = url
    this.#recording = recording
  }

  /** Requests the evaluations and outcomes so far. Runs first, because the questions below are counted too. */
  async askUsage(): Promise<void> {
    const to = this.#recording.openedAt
    const from = new Date(Date.parse(to) - 86_400_000).toISOString()
    for (const key of ['compared', 'guarded', 'text']) {
      await this.#get(`/flags/${key}/usage?by=variation&from=${from}&to=${to}`)
      if (key !== 'text') await this.#get(`/flags/${key}/experiment`)
      if (key === 'guarded') await this.#get(`/flags/${key}/guards`)
    }
  }

  /** Requests flags, segments and exports. Returns the flags of the namespace `default`. */
  async askStored(): Promise<Flag[]> {
    const stored = new Map<string, Flag[]>()
    for (const namespace of ['default', 'shop', 'team/a']) {
      const flags = (await this.#pages(`/flags?limit=100&namespace=${encode(namespace)}`, 'flags')) as Flag[]
      stored.set(namespace, flags)
      this.#note(`every flag of ${namespace}`, Object.fromEntries(flags.map((flag) => [flag.key, flag])))
      await this.#get(`/segments?namespace=${encode(namespace)}`)
      await this.#get(`/export?namespace=${encode(namespace)}`)
    }
    for (const key of ['text', 'storied', 'größe/日本']) {
      const { etag } = await this.#get(`/flags/${encode(key)}`)
      this.#note(`ETag of ${key}`, etag)
    }
    for (const path of ['places?environment=qa', 'places?environment=production']) await this.#get(`/flags/${path}`)
    await this.#get('/flags?tag=t1')
    await this.#get('/flags?prefix=part-')
    return stored.get('default') ?? []
  }

  /** Evaluates each flag for all users in several environments, and for unusual contexts. */
  async askEvaluations(flags: readonly Flag[]): Promise<void> {
    const groups = [
      ['200 people', users, 'default'],
      ['odd contexts', unusualContexts, 'default'],
      ['200 people in qa', users, 'qa'],
      ['200 people in production', users, 'production'],
    ] as const
    for (const [group, contexts, environment] of groups) {
      const asked = flags.filter(({ key, environments, prerequisites }) => {
        // A bandit changes its own weights.
        return key !== 'bandit' && (environment === 'default' || environments || prerequisites)
      })
      await Promise.all(asked.map(({ key }) => this.#evaluateFor(group, contexts, key, environment)))
    }
    await this.#askOtherEvaluations()
  }

  async #evaluateFor(group: string, contexts: readonly object[], flagKey: string, environment: string): Promise<void> {
    const requests = contexts.map((context) => ({ flagKey, context }))
    const path = `/evaluate/batch?environment=${environment}`
    const { status, json } = await this.#call({ method: 'POST', path, body: { requests } })
    this.answers[`${group}: ${flagKey}`] = { status, body: squeeze(json.results ?? [json]) }
  }

  async #askOtherEvaluations(): Promise<void> {
    for (const namespace of ['shop', 'team/a']) {
      for (const flagKey of ['same-key', 'in-beta']) {
        const body = { flagKey, context: { targetingKey: 'user-5' } }
        await this.#post(`${flagKey} of ${namespace} for user-5`, `/evaluate?namespace=${encode(namespace)}`, body)
      }
    }
    const queries = [
      'user_id=user-7',
      'user_id=user-8&version=v1',
      'version=v1&group=g1',
      'user_id=user-7&country=DE&plan=pro&age=30&beta=true&roles=dev&roles=admin',
    ]
    const keys = ['overridden', 'op-eqNumber', 'op-eqBoolean', 'op-arrayContainsAll', 'part-25']
    for (const query of queries) for (const key of keys) await this.#get(`/flags/${key}/evaluate?${query}`)
    await this.#get('/features?version=v1&group=g1&user=user-7')
    await this.#get('/features?version=v1&environment=qa&user=user-9')
    await this.#get('/flags/text/audit?user_id=user-3&plan=pro')
    await this.#post('explained', '/evaluate?explain=true', { flagKey: 'needs', context: users[5] })
    for (const i of [1, 40])
      await this.#post(`OFREP, all flags for user-${i}`, '/ofrep/v1/evaluate/flags', { context: users[i] })
    await this.#post('OFREP, one', '/ofrep/v1/evaluate/flags/json', { context: users[3] })
    const flag = { key: 'part-25', enabled: true, rolloutPercentage: 60 }
    await this.#post('what if', '/whatif', { flag, contexts: users.slice(0, 50) })
  }

  async askHistory(): Promise<void> {
    for (const key of ['storied', 'reborn', 'deleted', 'from-unleash']) {
      const { json } = await this.#get(`/flags/${key}/history`)
      const versions = (json.versions ?? []) as { readonly version: string }[]
      for (const { version } of versions) await this.#get(`/flags/${key}/history/${version}`)
    }
    await this.#get('/segments/beta/history')
    await this.#get('/segments/gone-segment/history')
    this.#note('audit log', await this.#pages('/audit?limit=100', 'entries'))
    await this.#get('/audit?actor=writer')
    await this.#get('/audit/verify')
    await this.#get('/reports/diff?environments=qa,production')
    await this.#get('/reports/changes?since=2026-01-01T00:00:00Z')
  }

  /** Checks the permissions of each API key. */
  async askAccess(): Promise<void> {
    await this.#get('/keys')
    for (const [name, key] of Object.entries(this.#recording.keys)) {
      await this.#get('/flags/text', { as: name, key })
      const body = { flagKey: 'text', context: { targetingKey: 'a' } }
      const headers = { 'x-api-key': key }
      await this.#keep(`evaluate as ${name}`, { method: 'POST', path: '/evaluate', body, headers })
      await this.#get('/flags?namespace=team/a', { as: name, key })
    }
    await this.#get('/flags', { as: 'nobody' })
    await this.#get('/ruleset')
  }

  /** Requests the routes that the first release lacks. */
  async askSecondRelease(): Promise<void> {
    const { keys, admin, at } = this.#recording
    await this.#get('/hooks')
    await this.#get('/grants')
    await this.#get('/whoami', { as: 'writer', key: keys.writer })
    await this.#get('/ruleset?private=true', { as: 'page', key: keys.page })
    for (const path of ['/api/client/features', '/api/frontend?userId=user-7'])
      await this.#keep(`GET ${path}`, { method: 'GET', path, headers: { 'x-api-key': admin, authorization: admin } })
    await this.#get(`/flags/storied/audit?user_id=user-7&at=${encode(at)}`)
  }

  /** Requests what the second release lacks. */
  async askThirdRelease(): Promise<void> {
    await this.#evaluateFor('60 people with variations', assignedUsers, 'kept', 'default')
    for (const targetingKey of ['user-5', 'user-6', 'user-7', `${'long-'.repeat(40)}0`, `${'long-'.repeat(40)}5999`]) {
      const body = { flagKey: 'in-long', context: { targetingKey } }
      await this.#post(`in-long of shop for ${targetingKey}`, '/evaluate?namespace=shop', body)
    }
    await this.#get('/segments/long/history?namespace=shop')
    await this.#get('/features?version=v1&group=g1&user=user-7&prefix=part-')
    await this.#get('/ruleset?tag=t1')
    await this.#askOtherFormats()
    await this.#askApprovals()
  }

  /** Requests what the SDKs of other servers receive. */
  async #askOtherFormats(): Promise<void> {
    const user = Buffer.from(JSON.stringify({ kind: 'user', key: 'user-7', plan: 'pro' })).toString('base64url')
    for (const path of ['/ld/sdk/latest-all?environment=production', `/ld/msdk/evalx/contexts/${user}`])
      await this.#keep(`GET ${path}`, { method: 'GET', path, headers: { authorization: this.#recording.admin } })
    await this.#post('configuration of GO Feature Flag', '/v1/flag/configuration', {})
    await this.#get('/export?format=flagd')
    await this.#get('/openfeature/v0/manifest')
  }

  async #askApprovals(): Promise<void> {
    const { json } = await this.#get('/proposals')
    for (const { id } of (json.proposals ?? []) as { readonly id: string }[]) await this.#get(`/proposals/${id}`)
    const protections = (await this.#get('/protections')).json.protections as { readonly environment: string }[]
    for (const { environment } of protections) {
      const body = { percentage: 10, environment }
      await this.#post(`a change of ${environment}`, '/flags/same-key/rollout?namespace=shop', body)
    }
  }

  async askDefaultAlgorithms(): Promise<void> {
    await this.#get('/default-algorithms')
    await this.#get('/export?namespace=hashed')
  }

  /** Checks that an import does not end a held stop, and that an environment still inherits. */
  async askEmergency(): Promise<void> {
    const { json } = await this.#get('/stops?namespace=stopped')
    // Data before 0.4.0 has no such flag.
    if (!JSON.stringify(json).includes('"held"')) return
    await this.#get('/environments?namespace=stopped')
    const flags = [{ key: 'held', enabled: true, environments: { production: { enabled: true } } }]
    await this.#write('an import over a stop', { method: 'POST', path: '/import?namespace=stopped', body: { flags } })
    for (const environment of ['production', 'pr-1']) await this.#evaluateIn('stopped', environment, ['held'])
  }

  /** Checks what releases, stops, former keys and a default hash serve, before and after further writes. */
  async askReleases(): Promise<void> {
    // Data before a274a80 has no such flag.
    if ((await this.#get('/flags/harmful?namespace=released')).status !== 200) return
    const keysByNamespace = {
      stopped: ['plain', 'held', 'ended', 'in-default', 'back', 'deleted'],
      released: ['running', 'harmful', 'paused'],
      former: ['first', 'second', 'third', 'was-held', 'is-held'],
      hashed: ['before', 'after', 'newest'],
    }
    for (const namespace of ['released', 'previews', 'former'])
      for (const route of ['export', 'environments', 'stops']) await this.#get(`/${route}?namespace=${namespace}`)
    await this.#get('/flags/running/guards?namespace=released&environment=production')
    await this.#get('/flags/harmful/history?namespace=released')
    for (const environment of ['pr-1', 'pr-2', 'pr-3']) await this.#evaluateIn('previews', environment, ['shown'])
    const environments = { production: { enabled: true, rolloutPercentage: 90 } }
    for (const [namespace, keys] of Object.entries(keysByNamespace)) {
      await this.#evaluateIn(namespace, 'production', keys, ' before an import')
      const imported = namespace === 'former' ? ['is-held'] : keys
      const body = { flags: imported.map((key) => ({ key, enabled: true, environments })) }
      await this.#write(`an import in ${namespace}`, { method: 'POST', path: `/import?namespace=${namespace}`, body })
      await this.#evaluateIn(namespace, 'production', keys, ' after an import')
    }
  }

  async askStaged(): Promise<void> {
    // Data before 0.6.0 has no such flag.
    if ((await this.#get('/flags/decided/experiment?namespace=staged')).status !== 200) return
    await this.#get('/export?namespace=staged')
    for (const environment of ['default', 'staging'])
      await this.#evaluateIn('staged', environment, ['for-beta', 'measured'])
  }

  /** Requests created environments, freezes, key patterns, alerts and renamed flags. */
  async askStoredRules(): Promise<void> {
    for (const namespace of ['stages', 'frozen', 'tidy', 'watched', 'renamed']) {
      await this.#get(`/export?namespace=${namespace}`)
      await this.#get(`/environments?namespace=${namespace}`)
    }
    await this.#get('/freezes?namespace=frozen')
    await this.#get('/key-patterns')
    await this.#get('/flags/sale/history?namespace=frozen')
    await this.#get('/flags/fired/history?namespace=watched')
    await this.#get('/flags/new-name/history?namespace=renamed')
    await this.#get(`/export?at=${encode(this.#recording.at)}`)
    for (const environment of ['default', 'qa', 'production', 'old'])
      await this.#evaluateIn('stages', environment, ['before', 'after', 'after-on'])
    await this.#evaluateIn('frozen', 'production', ['sale'])
    await this.#evaluateIn('watched', 'production', ['fired', 'off', 'back'])
    await this.#evaluateIn('renamed', 'default', ['old-name', 'new-name', 'needs-it', 'old-colors', 'new-colors'])
  }

  /** Finds out what the stored rules do with writes. Runs last, because it changes the data. */
  async askWrites(alerts: Readonly<Record<string, string>>): Promise<void> {
    for (const environment of ['production', 'qa', 'staging']) {
      const path = `/flags/sale?namespace=frozen&environment=${environment}`
      await this.#write(`a change in ${environment} of frozen`, {
        method: 'PATCH',
        path,
        body: { rolloutPercentage: 70 },
      })
    }
    for (const [namespace, key] of [
      ['tidy', 'Not_Allowed'],
      ['tidy', 'allowed-1'],
      ['untidy', 'Not_Allowed'],
      ['stages', 'newest'],
    ]) {
      const path = `/flags?namespace=${namespace}`
      await this.#write(`the new flag ${key} in ${namespace}`, { method: 'POST', path, body: { key, enabled: true } })
    }
    const path = '/flags/Before_Pattern?namespace=tidy'
    await this.#write('a change of a flag from before the pattern', { method: 'PATCH', path, body: { enabled: false } })
    for (const environment of ['qa', 'production', 'old']) await this.#evaluateIn('stages', environment, ['newest'])
    for (const name of ['off', 'back', 'revoked']) {
      const body = { status: 'firing' }
      await this.#write(`the alert ${name}`, { method: 'POST', path: `/alerts/${alerts[name]}`, body, headers: {} })
    }
    await this.#evaluateIn('watched', 'production', ['off', 'back'], ' after the alerts')
  }

  /** Checks a release that waits for users, and that the rules of the whole mesh cover a new namespace. */
  async askDeclared(): Promise<void> {
    for (const path of ['/keys', '/protections', '/freezes', '/audit']) await this.#get(path)
    for (const route of ['export', 'environments', 'stops']) await this.#get(`/${route}?namespace=shop`)
    for (const environment of ['staging', 'production', 'pr-1'])
      await this.#evaluateIn('shop', environment, ['before', 'waiting', 'held'])
    await this.#write('a flag of a new team', { method: 'POST', path: '/flags?namespace=new', body: { key: 'first' } })
    for (const query of ['', '&environment=prod', '&environment=staging', '&environment=production']) {
      const path = `/flags/first?namespace=new${query}`
      await this.#write(`PATCH ${path}`, { method: 'PATCH', path, body: { enabled: true } })
    }
    await this.#evaluateIn('shop', 'production', ['untested', 'suspended', 'staff-only'])
  }

  async #evaluateIn(namespace: string, environment: string, keys: readonly string[], when = ''): Promise<void> {
    const path = `/evaluate/batch?namespace=${namespace}&environment=${environment}`
    for (const flagKey of keys) {
      const body = { requests: users.map((context) => ({ flagKey, context })) }
      const { status, json } = await this.#call({ method: 'POST', path, body })
      const question = `200 people in ${environment} of ${namespace}${when}: ${flagKey}`
      this.answers[question] = { status, body: squeeze(json.results ?? [json]) }
    }
  }

  /** Keeps only whether a write was accepted, because its version and time differ in each run. */
  async #write(name: string, request: Request): Promise<void> {
    const { status, json } = await this.#call(request)
    this.answers[name] = { status, body: { code: json.code, changed: json.changed } }
  }

  #get(path: string, caller?: { readonly as: string; readonly key?: string }): Promise<Reply> {
    const name = caller ? `GET ${path} as ${caller.as}` : `GET ${path}`
    const key = caller ? caller.key : this.#recording.admin
    return this.#keep(name, { method: 'GET', path, headers: key === undefined ? {} : { 'x-api-key': key } })
  }

  #post(name: string, path: string, body: unknown): Promise<Reply> {
    return this.#keep(name, { method: 'POST', path, body })
  }

  async #keep(name: string, request: Request): Promise<Reply> {
    const reply = await this.#call(request)
    this.answers[name] = { status: reply.status, body: withoutIgnored(reply.json) }
    return reply
  }

  #note(name: string, body: unknown): void {
    this.answers[name] = { status: 200, body: withoutIgnored(body) }
  }

  /** Returns all items of a paginated list. */
  async #pages(path: string, field: string): Promise<unknown[]> {
    const items: unknown[] = []
    let cursor: unknown = ''
    do {
      const { json } = await this.#call({
        method: 'GET',
        path: cursor ? `${path}&cursor=${encode(String(cursor))}` : path,
      })
      items.push(...(json[field] as unknown[]))
      cursor = json.cursor ?? json.nextCursor ?? json.next
    } while (cursor)
    return items
  }

  async #call({ method, path, body, headers = { 'x-api-key': this.#recording.admin } }: Request): Promise<Reply> {
    const response = await fetch(this.#url + path, {
      method,
      headers: { ...headers, ...(body !== undefined && { 'content-type': 'application/json' }) },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    })
    const json = (await response.json()) as Record<string, unknown>
    return { status: response.status, json, etag: response.headers.get('etag') }
  }
}

/** Removes fields that change between requests, and texts for people. */
export function withoutIgnored(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutIgnored)
  if (typeof value !== 'object' || value === null) return value
  const kept = Object.entries(value).filter(([name]) => !ignoredFields.has(name))
  return Object.fromEntries(kept.map(([name, inner]) => [name, withoutIgnored(inner)]))
}

/** Returns the distinct results, and for each context the index of its result: in base 36 if one digit is enough. */
function squeeze(results: unknown): unknown {
  const fields = ['enabled', 'variation', 'value', 'reason', 'errorCode'] as const
  const texts = (results as Record<string, unknown>[]).map((result) =>
    fields.map((field) => (result[field] === undefined ? '-' : JSON.stringify(result[field]))).join(' '),
  )
  const kinds = [...new Set(texts)]
  const indexes = texts.map((text) => kinds.indexOf(text))
  return { kinds, of: kinds.length > 36 ? indexes : indexes.map((index) => index.toString(36)).join('') }
}
