import type { KeyHolder } from '../../catalog/audit-log/permissions.ts'
import { isAvailableToBrowsers } from '../../evaluation/model/available-to.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import type { CompiledFlag, Ruleset } from '../../evaluation/ruleset/ruleset.ts'

/** Rulesets without the flags for servers only. */
const pageRulesets = new WeakMap<Ruleset, Ruleset>()

/**
 * Returns the ruleset that a key may receive. Everything that sends rules or values must use it: browser keys never
 * receive flags with `availableTo: ["server"]`.
 */
export function restrictRuleset(ruleset: Ruleset, caller: Pick<KeyHolder, 'browser'> | null): Ruleset {
  if (!caller?.browser) return ruleset
  let own = pageRulesets.get(ruleset)
  if (!own) {
    own = withoutServerFlags(ruleset)
    pageRulesets.set(ruleset, own)
  }
  return own
}

function withoutServerFlags(ruleset: Ruleset): Ruleset {
  /** Keyed by the original list, which every change replaces. */
  const lists = new WeakMap<readonly unknown[], readonly unknown[]>()
  const isVisible = (flag: Flag | undefined) => flag !== undefined && isAvailableToBrowsers(flag)
  function filterVisible<T extends Flag | CompiledFlag>(flags: readonly T[]): readonly T[] {
    const existing = lists.get(flags) as readonly T[] | undefined
    if (existing) return existing
    const visible = flags.filter(({ namespace, key }) => isVisible(ruleset.flag(namespace, key)))
    const kept = visible.length === flags.length ? flags : visible
    lists.set(flags, kept)
    return kept
  }
  return {
    ...ruleset,
    find: (namespace, environment, key) =>
      isVisible(ruleset.flag(namespace, key)) ? ruleset.find(namespace, environment, key) : undefined,
    all: (namespace, environment) => filterVisible(ruleset.all(namespace, environment)),
    flag(namespace, key) {
      const flag = ruleset.flag(namespace, key)
      return isVisible(flag) ? flag : undefined
    },
    flags: (namespace) => filterVisible(ruleset.flags(namespace)),
  }
}
