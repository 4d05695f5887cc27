import type { FastifyReply } from 'fastify'
import type { Catalog } from '../../../catalog/ports.ts'
import { isInitialized } from '../../../catalog/writes/declared-environments.ts'
import { addWarning } from '../../add-warning.ts'

interface Place {
  readonly namespace: string
  readonly environment: string
}

/**
 * Adds a `Flags-Warning` if a protection or freeze covers less than its name suggests: no flags because of a typo, or
 * not the same environment in other namespaces. `all` lists the active ones. `init` prevents both mistakes.
 */
export function warnOfNarrowScope(
  reply: FastifyReply,
  ruleset: Catalog['ruleset'],
  { namespace, environment }: Place,
  all: readonly Place[],
): void {
  if (isInitialized(ruleset)) return
  const isNamed = (name: string) => ruleset.environment(name, environment) === environment
  const isIncluded = (name: string) => all.some((one) => one.namespace === name && one.environment === environment)
  const others = ruleset.namespaces().filter((name) => name !== namespace && isNamed(name) && !isIncluded(name))
  const [place, scope] = [environment, namespace].map(encodeURI)
  const warnings = [
    ...(isNamed(namespace)
      ? []
      : [`no flag of the namespace ${scope} has the environment ${place}: check the spelling`]),
    ...(others.length > 0
      ? [`this applies to the namespace ${scope}, and not to ${place} in ${others.map(encodeURI).join(', ')}`]
      : []),
  ]
  addWarning(reply, ...warnings)
}
