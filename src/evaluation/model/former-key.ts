import { defaultEnvironment, getEffectiveSettings } from './effective-settings.ts'
import { aboutProperties, pickProperties, servedProperties } from './flag-properties.ts'
import type { FlagDefinition } from './model.ts'
import { withoutUndefined } from './values/well-formed.ts'

/*
 * The former key of a renamed flag is a name of that flag. It is stored as a flag that is always on and serves the
 * variation of the renamed one, so that all clients and earlier releases evaluate it. Nodes keep this flag up to date,
 * and pass changes of it on to the renamed one.
 */

/** The entry in `metadata` with the new key. */
const mark = 'flags:renamedTo'
/** Longer than any real series of renames. Ends a circle that concurrent renames can form. */
const renamesMax = 10

/** Returns the new key if this flag only forwards to a renamed one. */
export function findRenameTarget(flag: Pick<FlagDefinition, 'metadata'> | null | undefined): string | undefined {
  const key = flag?.metadata?.[mark]
  return typeof key === 'string' ? key : undefined
}

/** Returns the new key if the flag was renamed, and the given key otherwise. */
export function resolveCurrentKey(
  key: string,
  find: (key: string) => Pick<FlagDefinition, 'metadata'> | undefined,
): string {
  let current = key
  for (let step = 0; step < renamesMax; step++) {
    const next = findRenameTarget(find(current))
    if (next === undefined || !find(next)) return current
    current = next
  }
  return key
}

/**
 * Builds the flag that forwards `former`'s key to `flag`, keeping `former`'s descriptive fields. `startingOff` lists
 * the environments in which a flag without its own switch would be off.
 */
export function createForwardingFlag(
  former: FlagDefinition,
  flag: FlagDefinition,
  startingOff: readonly string[],
): FlagDefinition {
  return withoutUndefined({
    ...pickProperties(former, ['namespace', 'key', ...aboutProperties]),
    ...pickProperties(flag, ['variations', ...servedProperties]),
    metadata: { ...flag.metadata, [mark]: flag.key },
    enabled: true,
    ...buildTargeting(flag),
    environments:
      startingOff.length > 0 ? Object.fromEntries(startingOff.map((place) => [place, { enabled: true }])) : undefined,
  })
}

function buildTargeting(
  flag: FlagDefinition,
): Pick<FlagDefinition, 'fallthrough' | 'offVariation' | 'prerequisites' | 'rules'> {
  const names = Object.keys(flag.variations)
  const buildRules = (served: readonly string[]) =>
    served.map((variation) => ({ if: { flag: flag.key, variations: [variation] }, serve: { variation } }))
  const { offVariation: off } = flag
  const alwaysServes = [defaultEnvironment, ...Object.keys(flag.environments ?? {})].every(
    (name) => getEffectiveSettings(flag, name).targeting.fallthrough !== undefined,
  )
  // Programs must get their own default where the flag serves nothing.
  if (off === undefined || !alwaysServes) return { rules: buildRules(names) }
  const others = names.filter((name) => name !== off)
  if (others.length > 1) return { offVariation: off, rules: buildRules(others), fallthrough: { variation: off } }
  // SDKs of other servers know prerequisites, but no conditions on flags.
  const [only = off] = others
  return {
    offVariation: off,
    prerequisites: [{ flag: flag.key, variations: [only] }],
    fallthrough: { variation: only },
  }
}
