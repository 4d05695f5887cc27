import { findAffectedEnvironments } from '../../authoring/edits/affected.ts'
import type { Confinement } from '../../base/confinement.ts'
import { allNamespaces } from '../../base/register-keys.ts'
import type { LogEntry } from '../../catalog/audit-log/log-entry.ts'
import type { Catalog } from '../../catalog/ports.ts'
import { definitionProperties } from '../../evaluation/model/flag-properties.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { parseOverrideKey } from '../../evaluation/model/override-keys.ts'
import { findReferencedSegments } from '../../evaluation/model/referenced-segments.ts'
import { listStepTimes } from '../../evaluation/model/served.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'

type Deps = Pick<Catalog, 'log' | 'ruleset'>

/** True if a webhook's namespaces and environments overlap with those of an event. Undefined stands for all. */
export function overlaps(scope: Confinement, event: Confinement = {}): boolean {
  return (['namespaces', 'environments'] as const).every(
    (name) => !scope[name] || (event[name]?.some((one) => scope[name]?.includes(one)) ?? true),
  )
}

/** True if a logged change concerns a webhook. A shared change counts for every environment that it reaches. */
export function isInScope(deps: Deps, scope: Confinement, entry: LogEntry): boolean {
  const { kind, namespace, key } = entry
  if (!scope.namespaces && !scope.environments) return true
  if (kind === 'proposal') return overlaps(scope, findProposalScope(deps, key))
  // A setting of a whole namespace, such as its key pattern, is logged with the namespace as its key.
  const home = namespace || key
  if (home !== allNamespaces && !overlaps(scope, { namespaces: [home] })) return false
  if (!scope.environments) return true
  if (kind === 'flag') return scope.environments.some((name) => flagChangeReaches(deps, entry, name))
  if (kind === 'segment') return scope.environments.some((name) => segmentChangeReaches(deps, entry, name))
  return namespace === '' || scope.environments.includes(key)
}

/** Earlier releases did not log a proposal's environments, so theirs count for all. */
export function findProposalScope({ log }: Pick<Deps, 'log'>, id: string): Confinement {
  const created = log.history('', 'proposal', id).find(({ change }) => change === 'created')
  const { namespaces, affects } = (created?.after ?? {}) as Partial<Record<'namespaces' | 'affects', readonly string[]>>
  return { namespaces, environments: affects }
}

function flagChangeReaches({ log }: Pick<Deps, 'log'>, entry: LogEntry, environment: string): boolean {
  const after = entry.after as FlagDefinition | null
  if (!after || entry.stops?.some((stop) => stop.environment === environment)) return true
  if (entry.explains) {
    const explained = log
      .history(entry.namespace, 'flag', entry.key)
      .find(({ version }) => version === entry.explains?.version)
    return !explained || flagChangeReaches({ log }, explained, environment)
  }
  // A scheduled step changes no definition.
  if (entry.version === entry.before) return listStepTimes(after, environment).includes(Date.parse(entry.at))
  const before = log.definitionBefore(entry) as FlagDefinition | null
  if (!before || findAffectedEnvironments(before, after, [environment], Date.parse(entry.at)).length > 0) return true
  return definitionProperties.some((name) => name !== 'variations' && !sameJson(before[name], after[name]))
}

function segmentChangeReaches({ ruleset }: Deps, { namespace, key }: LogEntry, environment: string): boolean {
  const override = parseOverrideKey(key)
  if (override) return override.environment === environment
  return findReferencedSegments(ruleset.flags(namespace), environment, (one) => ruleset.segment(namespace, one)).has(
    key,
  )
}
