import { parseJson } from '../../base/json/parse-json.ts'
import { CommandError } from '../../cli/command-error.ts'
import { type Document, type ImportSource, requestFrom } from '../../cli/connection/vendor-server.ts'

type Row = Readonly<Record<string, unknown>>
type Tables = Readonly<Record<string, readonly Row[]>>

/** The tables of an Unleash export that the import uses. */
const tableNames = ['features', 'featureStrategies', 'featureEnvironments', 'featureTags', 'dependencies'] as const

/** `import --from URL`. */
export const unleashSource: ImportSource = {
  help: {
    from: 'the URL of an Unleash or Unleash Edge server',
    token: 'for Unleash: a client token for one environment, or an admin token for all',
  },
  tokenVariable: 'UNLEASH_TOKEN',
  fetch: ({ from, token = '' }, { warn }) => fetchFeatures(from, token, warn),
}

/**
 * Fetches the features of a running Unleash or Unleash Edge: one environment with a client token, all with an admin
 * token. Warns if the server is a node of Flags. Throws CommandError.
 */
async function fetchFeatures(from: string, token: string, warn: (message: string) => void): Promise<Document> {
  const server = new UnleashServer(from.replace(/\/(api\/?)?$/, ''), token)
  // Its responses in the format of Unleash lack the types of flags, and some flags.
  if (await server.isNode())
    warn(
      `${from} is a Flags node, and its Unleash format leaves out types and some flags. To get everything, run flags-mesh export FILE --url ${from}, and import the file`,
    )
  const response = await server.ask('/api/client/features')
  if (response.ok) return { content: await response.text(), contentType: 'application/json' }
  const environments = response.status === 403 ? await server.ask('/api/admin/environments') : response
  if (!environments.ok) throw server.refusal('/api/client/features', response.status)
  const all = ((await environments.json()) as { environments: { name: string; enabled: boolean }[] }).environments
  const listNames = (isEnabled: boolean) => all.filter((one) => one.enabled === isEnabled).map(({ name }) => name)
  const names = listNames(true)
  const disabled = listNames(false)
  if (disabled.length > 0) warn(`the import lacks the disabled environments ${disabled.join(', ')}`)
  return { content: JSON.stringify(await exportAll(server, names)), contentType: 'application/json' }
}

/**
 * Exports one environment after another, as the API requires, and adds what exports omit: constraints of segments and
 * the order of strategies.
 */
async function exportAll(server: UnleashServer, environments: readonly string[]): Promise<Tables> {
  const all: Record<string, Row[]> = Object.fromEntries(tableNames.map((name) => [name, []]))
  for (const environment of environments) {
    const tables = await server.read('/api/admin/features-batch/export', { environment, features: [] })
    for (const name of tableNames) {
      const rows = tables[name] ?? []
      if (name === 'featureStrategies')
        all[name]?.push(...(await ordered(server, rows, tables.features ?? [], environment)))
      else if (name === 'featureEnvironments' || environment === environments[0]) all[name]?.push(...rows)
    }
  }
  return { ...all, segments: (await server.read('/api/admin/segments')).segments ?? [] }
}

/** Adds the order of strategies. Requests it only for features with several strategies. */
async function ordered(
  server: UnleashServer,
  strategies: readonly Row[],
  features: readonly Row[],
  environment: string,
): Promise<Row[]> {
  const byFeature = Map.groupBy(strategies, ({ featureName }) => featureName)
  const several = features.filter(({ name }) => (byFeature.get(name)?.length ?? 0) > 1)
  const places = new Map<unknown, unknown>()
  for (const { name, project } of several) {
    const feature = [project, 'features', name, 'environments', environment].map((part) =>
      encodeURIComponent(String(part)),
    )
    const response = await server.read(`/api/admin/projects/${feature.join('/')}/strategies`)
    for (const { id, sortOrder } of response as unknown as readonly Row[]) places.set(id, sortOrder)
  }
  return strategies.map((row) => ({ ...row, environment, sortOrder: places.get(row.id) }))
}

class UnleashServer {
  readonly #url: string
  readonly #token: string

  constructor(url: string, token: string) {
    this.#url = url
    this.#token = token
  }

  /** True for a node of Flags. */
  async isNode(): Promise<boolean> {
    const response = await this.ask('/api/v1/health/live')
    return response.ok && (await response.text()) === '{"status":"ok"}'
  }

  ask(path: string, body?: object): Promise<Response> {
    // Without a specification version, the response repeats each segment within every feature that uses it.
    const headers = { 'unleash-client-spec': '5.2.0' }
    const sent = body && { method: 'POST', body: JSON.stringify(body) }
    return requestFrom(this.#url + path, this.#token, {
      ...sent,
      headers: body ? { ...headers, 'content-type': 'application/json' } : headers,
    })
  }

  async read(path: string, body?: object): Promise<Tables> {
    const response = await this.ask(path, body)
    if (!response.ok) throw this.refusal(path, response.status)
    return parseJson(await response.text()) as Tables
  }

  refusal(path: string, status: number): CommandError {
    const advice =
      status === 401 || status === 403 ? ': set --token to a client token or an admin token of this server' : ''
    return new CommandError(`${this.#url}${path} answered ${status}${advice}. Nothing was imported.`)
  }
}
