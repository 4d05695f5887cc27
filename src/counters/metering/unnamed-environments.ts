import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import { keyCharactersMax, meteredEnvironmentsMax } from '../../base/limits.ts'
import type { Scope } from '../../base/scope.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'

/** Milliseconds for which hints name an environment after the last request of a program. */
const namedMs = 86_400_000

/** Maximum scopes that the node remembers for hints. Beyond it, it forgets those without recent requests. */
const scopesMax = 1_000

interface Requests extends Scope {
  readonly lastMs: number
}

/** Requests for unknown environments, usually typos. They get the settings of `default`. */
export class UnnamedEnvironments {
  readonly #ruleset: Pick<Ruleset, 'environment'>
  readonly #ofPrograms = new BoundedCache<string, Requests>(scopesMax)
  /** The series of the metric, by environment. */
  readonly #series = new Map<string, Requests & { readonly count: number }>()

  constructor(ruleset: Pick<Ruleset, 'environment'>) {
    this.#ruleset = ruleset
  }

  /** `programMs` is the time of a request by a program. An empty environment stands for an invalid name. */
  count({ namespace, environment: asked }: Scope, programMs = Number.NEGATIVE_INFINITY, times = 1): void {
    if (asked !== '' && programMs > 0 && namespace.length <= keyCharactersMax)
      this.#ofPrograms.set(`${namespace}|${asked}`, { namespace, environment: asked, lastMs: programMs })
    const environment = this.#series.has(asked) || this.#findPlace(programMs) ? asked : ''
    const { count, lastMs } = this.#series.get(environment) ?? { count: 0, lastMs: programMs }
    this.#series.set(environment, { namespace, environment, count: count + times, lastMs: Math.max(lastMs, programMs) })
  }

  /** Returns the number of requests by environment. '' is the sum of the names beyond the limit. */
  counts(): ReadonlyMap<string, number> {
    return new Map([...this.#series].map(([environment, { count }]) => [environment, count]))
  }

  /** Returns a hint for each of the environments that programs have used last. */
  hints(isSeen: (scope: Scope) => boolean, nowMs: number): readonly string[] {
    const current = [...this.#ofPrograms.values()].filter(
      (requests) => !this.#isOver(requests, nowMs) && isSeen(requests),
    )
    const latest = current.sort((a, b) => a.lastMs - b.lastMs).slice(-meteredEnvironmentsMax)
    return latest.map(({ namespace, environment, lastMs }) => {
      const place = namespace === 'default' ? '' : ` of the namespace ${namespace}`
      return `no flag${place} has the environment ${environment}, so applications that use it receive the settings of default (last request: ${new Date(lastMs).toISOString()})`
    })
  }

  /** Returns false if the metric has no room for another series, even without those that are over. */
  #findPlace(nowMs: number): boolean {
    const named = [...this.#series.values()].filter(({ environment }) => environment !== '')
    if (named.length < meteredEnvironmentsMax) return true
    const over = named.find((requests) => this.#isOver(requests, nowMs))
    return over !== undefined && this.#series.delete(over.environment)
  }

  /** True if the environment exists by now, or programs no longer use it. */
  #isOver({ namespace, environment, lastMs }: Requests, nowMs: number): boolean {
    return nowMs - lastMs >= namedMs || this.#ruleset.environment(namespace, environment) === environment
  }
}
