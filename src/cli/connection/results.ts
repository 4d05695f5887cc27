import { isProduction } from '../../base/production.ts'
import { abbreviateList } from '../../base/text/list-text.ts'
import { printable } from '../../base/text/printable.ts'
import { defaultEnvironment, getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import { findRenameTarget } from '../../evaluation/model/former-key.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import { canBeOn } from '../../evaluation/model/stop.ts'
import type { ApiResponse } from '../../schemas/responses.ts'
import { describeState } from '../output/flag-state.ts'
import { type ApiClient, type ApiRequest, buildApiPath, reportTimeoutMs } from './api-client.ts'

/** With more environments, those with the same result share a line. */
const linesMax = 8
/** Each takes a request. */
const flagsMax = 10

interface FlagName {
  readonly namespace: string | undefined
  readonly key: string
}

/** Collects what a command's writes changed, and then reports what users now get. */
export class Results {
  /** The flags that requests have named, also without changing them, and those that the node has reported. */
  readonly #asked: FlagName[] = []
  readonly #written: FlagName[] = []
  readonly #changed = new Set<string>()
  readonly #named = new Set<string>()

  /** Takes a successful request. */
  take({ method, path, query = {}, body = '{}' }: ApiRequest, headers: Headers): void {
    if (query.dryRun) return
    const readListHeader = (name: string) => headers.get(name)?.split(',') ?? []
    for (const name of readListHeader('flags-environments')) this.#changed.add(decodeURIComponent(name))
    for (const name of readListHeader('flags-changed')) {
      const [namespace, key = ''] = name.split('/').map(decodeURIComponent)
      if (!path.startsWith('/environments') && path !== '/init') this.#written.push({ namespace, key })
    }
    const [, collection, segment] = path.split('/').map(decodeURIComponent)
    this.markNamed(collection === 'environments' ? segment : query.environment)
    // A proposal has written no flag.
    if (collection !== 'flags' || method === 'DELETE' || !headers.has('flags-replicated')) return
    const keys = segment === undefined ? (method === 'PATCH' ? Object.keys(JSON.parse(String(body))) : []) : [segment]
    for (const key of keys) this.#asked.push({ namespace: query.namespace, key })
  }

  /** Notes an environment that the user has named. */
  markNamed(environment: string | undefined): void {
    if (environment !== undefined) this.#named.add(environment)
  }

  /** Returns lines such as `production: On for everyone`, or '' after a change of many flags or of none. */
  async describe(api: ApiClient): Promise<string> {
    if (this.#asked.length > flagsMax) return ''
    const names = [...this.#asked, ...this.#written].filter(
      (name, index, all) => index === all.findLastIndex((one) => isSame(name, one)),
    )
    // The write has succeeded, also if its flag is deleted by now.
    const read = await Promise.all(names.map((name) => readFlag(api, name).catch(() => undefined)))
    const found = read.filter((one) => one !== undefined).filter(({ flag }) => findRenameTarget(flag) === undefined)
    const hasSeveralNamespaces = new Set(this.#written.map(({ namespace }) => namespace)).size > 1
    const lines = found.flatMap(({ flag, environments }) => {
      const name = hasSeveralNamespaces ? `${flag.key} (namespace ${flag.namespace})` : flag.key
      const prefix = found.length > 1 || hasSeveralNamespaces ? `${name} in ` : ''
      return formatLines(flag, this.#pickEnvironments(flag, environments)).map((line) => prefix + line)
    })
    return lines.map((line) => `${printable(line)}\n`).join('')
  }

  /** Names the changed environments instead, unless the user has. */
  describeOthers(): string {
    const others = [...this.#changed.difference(this.#named)].filter((name) => name !== defaultEnvironment).sort()
    if (others.length === 0) return ''
    return `The change applies to ${printable(new Intl.ListFormat('en').format(others))}.\n`
  }

  /**
   * Returns the named and changed environments, or all if the user has named none. Without `init`, a name can be a
   * mistake. So if its environment is unchanged, this adds those in which the flag is on.
   */
  #pickEnvironments(flag: Flag, all: Environments): readonly string[] {
    const isInitialized = all.some(({ shared }) => shared)
    const isDoubtful = !isInitialized && this.#changed.isDisjointFrom(this.#named)
    const isShown = ({ name, startsOff }: Environments[number]) =>
      this.#named.size === 0 ? startsOff || !isInitialized : isDoubtful && canBeOn(getEffectiveSettings(flag, name))
    const others = all.filter(isShown).map(({ name }) => name)
    return [...new Set([...others, ...this.#changed]).difference(this.#named), ...this.#named]
  }
}

type Environments = ApiResponse<'environments'>['environments']

function isSame(name: FlagName, later: FlagName): boolean {
  return name.key === later.key && (name.namespace ?? later.namespace) === later.namespace
}

async function readFlag(api: ApiClient, { namespace, key }: FlagName) {
  const read = <Body>(path: string) =>
    api.request({ method: 'GET', path, query: { namespace }, timeoutMs: reportTimeoutMs }) as Promise<Body>
  const flag = await read<Flag>(buildApiPath('flags', key))
  // Nodes of 0.3.0 and earlier have no such route.
  const named = [defaultEnvironment, ...Object.keys(flag.environments ?? {})].map((name) => ({
    name,
    startsOff: false,
  }))
  const { environments } = await read<ApiResponse<'environments'>>('/environments').catch(() => ({
    environments: named,
  }))
  return { flag, environments }
}

function formatLines(flag: Flag, environments: readonly string[]): readonly string[] {
  if (environments.length <= linesMax) return environments.map((name) => `${name}: ${describeState(flag, name)}`)
  const productionFirst = environments.toSorted((a, b) => Number(isProduction(b)) - Number(isProduction(a)))
  const byState = Map.groupBy(productionFirst, (name) => describeState(flag, name))
  return Array.from(byState, ([state, names]) => `${abbreviateList(names, linesMax)}: ${state}`)
}
