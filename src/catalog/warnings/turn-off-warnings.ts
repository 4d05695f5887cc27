import type { Warning } from '../../authoring/warnings/warning.ts'
import { abbreviateList } from '../../base/text/list-text.ts'
import { findReferringFlags } from '../../evaluation/model/dependents.ts'
import { defaultEnvironment, getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import { findRenameTarget } from '../../evaluation/model/former-key.ts'
import type { FlagDefinition, Prerequisite } from '../../evaluation/model/model.ts'
import type { Permissions } from '../audit-log/permissions.ts'
import type { Catalog } from '../ports.ts'

/** Flags that a warning names. */
const dependentsNamed = 5

/** Warns about flags that require a variation which a flag no longer serves, because a change turns it off. */
export function turnOffWarnings(
  ruleset: Catalog['ruleset'],
  permissions: Permissions,
  { before, after }: { readonly before: FlagDefinition; readonly after: FlagDefinition },
  /** All flags of the same write, by key. Null means a deletion. The ruleset lacks them during a dry run. */
  written: ReadonlyMap<string, FlagDefinition | null> = new Map(),
): readonly Warning[] {
  const named = new Set([before, after, ...written.values()].flatMap((flag) => Object.keys(flag?.environments ?? {})))
  const environments = [defaultEnvironment, ...named, ...ruleset.others(after.namespace).environments.keys()]
  const off = environments.filter(
    (name) =>
      permissions.seesEnvironment(name) &&
      getEffectiveSettings(before, name).enabled &&
      !getEffectiveSettings(after, name).enabled,
  )
  if (off.length === 0) return []
  const unwritten = findReferringFlags(ruleset, after.namespace, after.key).filter(({ key }) => !written.has(key))
  const candidates = [...unwritten, ...written.values().filter((flag) => flag !== null)]
  const others = candidates.filter((flag) => findRenameTarget(flag) === undefined)
  const stopped = others.filter((flag) =>
    off.some((name) => {
      const { enabled, targeting } = getEffectiveSettings(permissions.flag(flag), name)
      const { offVariation = '' } = getEffectiveSettings(after, name).targeting
      const isMet = ({ flag, variations, enabled }: Prerequisite) =>
        flag !== after.key || (variations.includes(offVariation) && !enabled)
      return enabled && !(targeting.prerequisites ?? []).every(isMet)
    }),
  )
  if (stopped.length === 0) return []
  const names = stopped.map(({ key }) => key)
  const verbs = stopped.length === 1 ? ['requires', 'serves its'] : ['require', 'serve their']
  const message = `is false, so ${abbreviateList(names, dependentsNamed)}, which ${verbs[0]} this flag, ${verbs[1]} off variation too`
  return [{ code: 'DEPENDENTS_OFF', path: 'enabled', message }]
}
