import type { Warning } from '../../authoring/warnings/warning.ts'
import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import type { Scope } from '../../base/scope.ts'
import { abbreviateList } from '../../base/text/list-text.ts'
import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, Serve } from '../../evaluation/model/model.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { type AnonymousCount, type AnonymousCounter, addCount, noRequests } from './anonymous-count.ts'

/** Requests at which both counts of a scope are halved, so that they follow a corrected app. */
const requestsMax = 1_000
/** Time after the last request in which a scope has warnings. */
const validMs = 86_400_000
/** Maximum scopes, and flags that a hint names. */
const scopesMax = 1_000
const namedMax = 3

interface Requests extends Scope, AnonymousCount {
  lastMs: number
}

/**
 * Tracks the share of this node's requests from vendors' browser and mobile SDKs that have no user. A percentage gives
 * them all the same variation, and their protocols have no way to report an error.
 */
export class AnonymousRequests implements AnonymousCounter {
  readonly #scopes = new BoundedCache<string, Requests>(scopesMax)
  readonly #wallMs: () => number

  constructor(wallMs: () => number) {
    this.#wallMs = wallMs
  }

  add({ namespace, environment }: Scope, count: Readonly<AnonymousCount>, nowMs: number): void {
    const name = `${namespace}|${environment}`
    let requests = this.#scopes.get(name)
    if (!requests) {
      requests = { namespace, environment, ...noRequests(), lastMs: nowMs }
      this.#scopes.set(name, requests)
    }
    requests.lastMs = nowMs
    addCount(requests, count)
    while (requests.all >= requestsMax) {
      requests.all /= 2
      requests.anonymous /= 2
    }
  }

  /** Warns about per-user percentages in environments where most requests have no user. */
  readonly findWarnings = (
    flag: FlagDefinition,
    view: { seesEnvironment(name: string): boolean },
  ): readonly Warning[] =>
    this.#mostlyAnonymous().flatMap((requests) => {
      const { namespace, environment } = requests
      if (namespace !== flag.namespace || !view.seesEnvironment(environment)) return []
      const path = percentageByUser(flag, environment)
      if (path === undefined) return []
      const message = `splits by user, but most browser and mobile requests in ${environment} have none, so they all get the same variation: ${suggestFix(requests)}`
      return [{ code: 'SUBJECT_MISSING', path, message }]
    })

  /** Returns a hint for each scope in which such a percentage is on. */
  hints(ruleset: Ruleset, isInView: (scope: Scope) => boolean): readonly string[] {
    return this.#mostlyAnonymous()
      .filter(isInView)
      .flatMap((requests) => {
        const { namespace, environment } = requests
        const keys = ruleset.all(namespace, environment).flatMap((flag) => {
          const definition = flag.isForPages && flag.isOn(this.#wallMs()) && ruleset.flag(namespace, flag.key)
          return definition && percentageByUser(definition, environment) ? `"${flag.key}"` : []
        })
        if (keys.length === 0) return []
        const place = namespace === 'default' ? environment : `${environment} of the namespace ${namespace}`
        return `most browser and mobile requests in ${place} have no user, so the percentages of ${abbreviateList(keys, namedMax)} give them all the same variation: ${suggestFix(requests)}`
      })
  }

  #mostlyAnonymous(): Requests[] {
    const nowMs = this.#wallMs()
    return [...this.#scopes.values()].filter(
      ({ all, anonymous, lastMs }) => 2 * anonymous > all && nowMs - lastMs < validMs,
    )
  }
}

function suggestFix({ hasSessions }: Requests): string {
  return hasSessions
    ? 'split by user or else by session with --by targetingKey,sessionId'
    : 'send a user, or split by an attribute that they have with --by'
}

/** Returns the path of the first percentage that needs a `targetingKey`, or undefined. */
function percentageByUser(flag: FlagDefinition, environment: string): string | undefined {
  const { targeting, locate } = getEffectiveSettings(flag, environment)
  const index = (targeting.rules ?? []).findIndex(({ serve }) => needsUser(serve))
  if (needsUser(targeting.fallthrough)) return locate('fallthrough')
  return index < 0 ? undefined : `${locate('rules')}[${index}].serve`
}

function needsUser(serve: Serve | undefined): boolean {
  if (!serve || !('rollout' in serve)) return false
  // The algorithms of Unleash use the session by default. Its imported features may require a user on purpose.
  const { algorithm = 'flags', bucketBy = 'targetingKey' } = serve.rollout
  return !algorithm.startsWith('unleash') && [bucketBy].flat().every((name) => name === 'targetingKey')
}
