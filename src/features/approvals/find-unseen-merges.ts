import { isObject } from '../../base/is-object.ts'
import type { Catalog } from '../../catalog/ports.ts'
import { canBeEnabled, collectSettings } from '../../catalog/writes/protected-effects.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { extractStamp, stampDigits } from '../../evaluation/model/version-order.ts'
import type { AppliedChange } from '../../evaluation/ruleset/ruleset.ts'
import type { Protections } from './protections.ts'

/** Log entries to search for an author with the same settings. */
const searchedEntriesMax = 20

/** A flag that serves a combination of concurrent changes in a protected environment. */
export interface UnseenMerge {
  readonly namespace: string
  readonly key: string
  readonly environment: string
}

/**
 * Finds the flags whose settings in a protected environment no author or approver has seen as a whole, because
 * partitioned nodes changed different parts. Rejecting such a merge would make nodes diverge.
 */
export function findUnseenMerges(
  stored: Catalog['flags'],
  protections: Protections,
  { namespaces }: Pick<AppliedChange, 'namespaces'>,
): readonly UnseenMerge[] {
  return [...namespaces].flatMap(([namespace, { flags }]) => {
    const places = protections.of(namespace)
    // After concurrent changes, a version is longer than the stamp of the newest write.
    const merged = places.length === 0 ? [] : [...flags].filter(([, version]) => (version ?? '').length > stampDigits)
    return merged.flatMap(([key, version]) => {
      const flag = stored.get(namespace, key)
      const history = stored.history(namespace, key, searchedEntriesMax)
      // A new node receives the log after the flags.
      if (!history.some((entry) => entry.version === extractStamp(version ?? ''))) return []
      const isSeen = (settings: object, environment: string) =>
        history.some(
          ({ after }) =>
            isObject(after) && sameJson(collectSettings(after as unknown as FlagDefinition, environment), settings),
        )
      return places.flatMap(({ environment }) =>
        flag && canBeEnabled(flag, environment) && !isSeen(collectSettings(flag, environment), environment)
          ? [{ namespace, key, environment }]
          : [],
      )
    })
  })
}
