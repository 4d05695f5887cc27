import { setTimeout as sleep } from 'node:timers/promises'
import { Option } from 'commander'
import { isObject } from '../../base/is-object.ts'
import { parseJson } from '../../base/json/parse-json.ts'
import { CommandError } from '../../cli/command-error.ts'
import { type Document, type ImportSource, requestFrom } from '../../cli/connection/vendor-server.ts'
import { UsageError } from '../../config/option-parser.ts'
import { withoutUndefined } from '../../evaluation/model/values/well-formed.ts'

interface ProjectOptions {
  readonly project?: string
  readonly default?: string
  readonly apiUrl?: string
}

/** `import --from launchdarkly`. */
export const launchDarklySource: ImportSource<ProjectOptions> = {
  name: 'launchdarkly',
  help: { from: 'launchdarkly', token: 'For LaunchDarkly: an access token' },
  tokenVariable: 'LAUNCHDARKLY_ACCESS_TOKEN',
  format: 'launchdarkly',
  previewsInvalid: true,
  options: () => [
    new Option('--project <key>', 'LaunchDarkly project key'),
    new Option(
      '--default <environment>',
      'LaunchDarkly environment whose settings become the default (default: the first)',
    ),
    new Option('--api-url <url>', 'LaunchDarkly REST API URL (default: https://app.launchdarkly.com)'),
  ],
  rejectOptions(options) {
    if (options.project ?? options.apiUrl ?? options.default)
      throw new UsageError('--project, --api-url and --default need --from launchdarkly.')
  },
  fetch({ token, project, apiUrl, default: defaultEnvironment }, { terminal }) {
    if (!project) throw new UsageError('Name the project with --project.')
    if (!token) throw new UsageError('Set --token or LAUNCHDARKLY_ACCESS_TOKEN to a LaunchDarkly access token.')
    return fetchProject(withoutUndefined({ token, project, apiUrl, defaultEnvironment }), (seconds) =>
      terminal.err(`LaunchDarkly is rate limiting the import. Continuing in ${seconds} s.\n`),
    )
  },
}

interface LaunchDarklyProject {
  readonly token: string
  readonly project: string
  /** The address of the REST API. */
  readonly apiUrl?: string
  /** The environment whose settings become those of `default` too. By default, the first. */
  readonly defaultEnvironment?: string
}

type Item = Readonly<Record<string, unknown>>

const apiAddress = 'https://app.launchdarkly.com'
/** Without it, the age of the token would decide about paging and fields. */
const apiVersion = '20240415'
/** Maximum entries per response of the REST API. */
const pageSize = 100
/** Retries of a request after responses with 429. */
const retriesMax = 20
/** LaunchDarkly counts requests in intervals of 10 seconds. */
const intervalSeconds = 10
const waitSecondsMax = 60

/**
 * Fetches a project: environments and names from the REST API, and the exact rules of each environment from the
 * endpoint for server SDKs. The document contains no keys. `onWait` receives the seconds until the next try. Throws
 * CommandError.
 */
async function fetchProject(source: LaunchDarklyProject, onWait: (seconds: number) => void): Promise<Document> {
  const api = new LaunchDarklyApi((source.apiUrl ?? apiAddress).replace(/\/$/, ''), source.token, onWait)
  const project = encodeURIComponent(source.project)
  const found = await api.list(`/api/v2/projects/${project}/environments?limit=${pageSize}`)
  const names = found.map(({ key }) => String(key))
  const first = source.defaultEnvironment ?? (names.includes('default') ? 'default' : names[0])
  if (first === undefined || !names.includes(first))
    throw new CommandError(
      `The project ${source.project} has no environment ${first ?? ''}, only: ${names.join(', ')}.`,
    )
  if (first !== 'default' && names.includes('default'))
    throw new CommandError(`The project ${source.project} has an environment default. Omit --default.`)
  const ordered = found.toSorted((a, b) => Number(b.key === first) - Number(a.key === first))
  const flags = await api.list(`/api/v2/flags/${project}?limit=${pageSize}`)
  const environments: [string, unknown][] = []
  for (const { key, apiKey } of ordered) environments.push([String(key), await api.rules(String(key), String(apiKey))])
  const content = JSON.stringify({
    environments: Object.fromEntries(environments),
    descriptions: Object.fromEntries(flags.map(({ key, environments: _, ...description }) => [key, description])),
  })
  return { content, contentType: 'application/json' }
}

/** Returns the address for server SDKs: `sdk.` instead of `app.` at LaunchDarkly, otherwise the same. */
export function sdkAddress(apiUrl: string): string {
  return apiUrl.replace(/^https:\/\/app\.((?:[a-z]+\.)?launchdarkly\.(?:com|us))$/, 'https://sdk.$1')
}

class LaunchDarklyApi {
  readonly #url: string
  readonly #token: string
  readonly #onWait: (seconds: number) => void

  constructor(url: string, token: string, onWait: (seconds: number) => void) {
    this.#url = url
    this.#token = token
    this.#onWait = onWait
  }

  /** Returns the entries of all pages. */
  async list(path: string): Promise<Item[]> {
    const items: Item[] = []
    const read = new Set<string>()
    for (let next: string | undefined = path; next !== undefined && !read.has(next); ) {
      read.add(next)
      const page = await this.#read(this.#url + next, this.#token, (status) => suggestFix(status))
      if (!Array.isArray(page.items))
        throw new CommandError(`${this.#url}${next} contains no list. Nothing was imported.`)
      items.push(...(page.items as Item[]))
      next = nextPage(page)
    }
    return items
  }

  /** Returns the flags and segments of an environment, as server SDKs receive them. */
  rules(environment: string, sdkKey: string): Promise<Item> {
    const advice = `: the SDK key of the environment ${environment} is not valid. Use a token that may read SDK keys`
    return this.#read(`${sdkAddress(this.#url)}/sdk/latest-all`, sdkKey, (status) =>
      status === 401 || status === 403 ? advice : '',
    )
  }

  async #read(url: string, key: string, advice: (status: number) => string): Promise<Item> {
    for (let tries = 0; ; tries++) {
      const response = await requestFrom(url, key, { headers: { 'ld-api-version': apiVersion } })
      if (response.status === 429 && tries < retriesMax) {
        await response.body?.cancel()
        const seconds = secondsUntilReset(response.headers)
        this.#onWait(seconds)
        await sleep(seconds * 1_000)
        continue
      }
      if (!response.ok)
        throw new CommandError(`${url} answered ${response.status}${advice(response.status)}. Nothing was imported.`)
      const body = await response
        .text()
        .then(parseJson)
        .catch(() => undefined)
      if (isObject(body)) return body
      throw new CommandError(`${url} did not answer with JSON. Nothing was imported.`)
    }
  }
}

function suggestFix(status: number): string {
  if (status === 401 || status === 403)
    return ': set --token or LAUNCHDARKLY_ACCESS_TOKEN to an access token that may read the project'
  return status === 404 ? ': check --project, the key of the project' : ''
}

/** Returns the path of the next page. Links contain no host, so the token stays with the configured one. */
function nextPage({ _links: links }: Item): string | undefined {
  const next = isObject(links) ? links.next : undefined
  const path = isObject(next) ? next.href : undefined
  return typeof path === 'string' && /^\/(?!\/)/.test(path) ? path : undefined
}

function secondsUntilReset(headers: Headers): number {
  const seconds = Number(headers.get('retry-after') ?? Number.NaN)
  return Number.isFinite(seconds) ? Math.min(Math.max(seconds, 0), waitSecondsMax) : intervalSeconds
}
