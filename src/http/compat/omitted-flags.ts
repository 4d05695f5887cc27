import type { FastifyReply } from 'fastify'
import { addWarning } from '../add-warning.ts'
import type { Scope } from '../schemas.ts'
import type { Translation } from './translation.ts'

/** Maximum flags in the header. The log contains up to 100. */
const namedMax = 10

/** Reports flags that the SDK cannot evaluate, so that their absence has a visible reason. */
export type ReportOmitted = (
  reply: FastifyReply,
  scope: Scope,
  translation: Pick<Translation<unknown>, 'environment' | 'items' | 'missing'>,
) => void

/** The beginning of the warning about omitted flags. */
export const unsupported = 'this SDK does not support'

/**
 * Reports omitted flags in the header `Flags-Warning`, and with `log` after each change. `onFetch` receives the
 * environment in force.
 */
export function omittedFlagsReporter(log: (fields: object) => void, onFetch?: (scope: Scope) => void): ReportOmitted {
  /**
   * The last logged flags by namespace and environment. Uses the environment in force, because clients can invent
   * others.
   */
  const sent = new Map<string, string>()
  return (reply, { namespace }, { environment, items, missing }) => {
    // Clients can invent namespaces, which have no flags.
    if (items.size + missing.size > 0) onFetch?.({ namespace, environment })
    if (missing.size === 0) return
    const names = [...missing.keys()].slice(0, namedMax).map(encodeURI).join(', ')
    addWarning(reply, `${unsupported} ${missing.size} flags: ${names}`)
    const scope = `${namespace}|${environment}`
    if (sent.get(scope) === names) return
    sent.set(scope, names)
    const flags = Object.fromEntries([...missing].slice(0, 100))
    log({ namespace, environment, flags })
  }
}
