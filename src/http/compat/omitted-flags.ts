import type { Scope } from '../../base/scope.ts'
import type { Translation } from '../../translation/translation.ts'

/** Maximum flags in the header. The log contains up to 100. */
const namedMax = 10

/** Returns a warning about flags that the SDK cannot evaluate, so that their absence has a visible reason. */
export type ReportOmitted = (
  scope: Scope,
  translation: Pick<Translation<unknown>, 'environment' | 'missing'>,
) => string | undefined

/** The prefix of the warning about omitted flags. */
export const unsupported = 'this SDK does not support'

/** Reports omitted flags in the `Flags-Warning` header, and through `log` after each change. */
export function createOmittedFlagsReporter(
  log: (fields: object) => void,
  onFetch?: (scope: Scope) => void,
): ReportOmitted {
  /**
   * The last logged flags by namespace and environment. Uses the environment in force, because clients can invent
   * others.
   */
  const sent = new Map<string, string>()
  return (asked, { environment, missing }) => {
    const { namespace } = asked
    onFetch?.(asked)
    if (missing.size === 0) return undefined
    const names = [...missing.keys()].slice(0, namedMax).map(encodeURI).join(', ')
    const scope = `${namespace}|${environment}`
    if (sent.get(scope) !== names)
      log({ namespace, environment, flags: Object.fromEntries([...missing].slice(0, 100)) })
    sent.set(scope, names)
    return `${unsupported} ${missing.size} flags: ${names}`
  }
}
