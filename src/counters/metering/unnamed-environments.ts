import { meteredEnvironmentsMax } from '../../base/limits.ts'
import type { Scope } from '../../base/scope.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'

/** Milliseconds for which hints name an environment after the last request of a program. */
const namedMs = 86_400_000

interface Requests extends Scope {
  readonly count: number
  readonly lastMs: number
}

/** Requests for environments that no flag names, such as typos. They receive the settings of `default`. */
export class UnnamedEnvironments {
  readonly #requests = new Map<string, Requests>()

  /** `programMs` is the time of a request by a program. An empty environment stands for an invalid name. */
  count({ namespace, environment: asked }: Scope, programMs = Number.NEGATIVE_INFINITY, times = 1): void {
    const isListed = this.#requests.has(asked) || this.#requests.size < meteredEnvironmentsMax
    const environment = isListed ? asked : ''
    const { count, lastMs } = this.#requests.get(environment) ?? { count: 0, lastMs: programMs }
    const latestMs = Math.max(lastMs, programMs)
    this.#requests.set(environment, { namespace, environment, count: count + times, lastMs: latestMs })
  }

  /** Returns the number of requests by environment. '' is the sum of the names beyond the limit. */
  counts(): ReadonlyMap<string, number> {
    return new Map([...this.#requests].map(([environment, { count }]) => [environment, count]))
  }

  /** Returns a hint for each environment that programs still use, in the namespace of the last request. */
  hints(
    { environment: inForce }: Pick<Ruleset, 'environment'>,
    isSeen: (scope: Scope) => boolean,
    nowMs: number,
  ): readonly string[] {
    return [...this.#requests.values()].flatMap((one) => {
      const { namespace, environment, lastMs } = one
      const isCurrent =
        environment !== '' && nowMs - lastMs < namedMs && inForce(namespace, environment) !== environment
      if (!isCurrent || !isSeen(one)) return []
      const place = namespace === 'default' ? '' : ` of the namespace ${namespace}`
      return `no flag${place} has the environment ${environment}, so applications that use it receive the settings of default (last request: ${new Date(lastMs).toISOString()})`
    })
  }
}
