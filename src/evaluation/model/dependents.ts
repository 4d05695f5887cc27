import type { InputIssue } from '../../base/errors.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import { defaultEnvironment, getEffectiveSettings, listOverridingEnvironments } from './effective-settings.ts'
import type { FlagDefinition, SegmentDefinition } from './model.ts'
import { collectFlagReferences, collectSegmentReferences, findReachable, type References } from './references.ts'
import { joinPath } from './values/well-formed.ts'

/** The flags and segments to search for references. */
export interface DefinitionSource {
  flags(namespace: string): readonly FlagDefinition[]
  segments(namespace: string): readonly SegmentDefinition[]
}

/** Caches references. Definitions are immutable, so finding the dependents of a flag reads 10,000 flags only once. */
const known = new WeakMap<FlagDefinition | SegmentDefinition, readonly References[]>()

/** Warms the reference cache in steps, so that the first search after a restart or an import is fast. */
export function* readReferencesAhead(flags: readonly FlagDefinition[]): Generator<undefined, void> {
  for (const flag of flags) {
    if (known.has(flag)) continue
    referencesOfFlag(flag)
    yield
  }
}

/** Returns an issue for each reference to a flag, in any environment. */
export function findFlagDependents(source: DefinitionSource, namespace: string, key: string): InputIssue[] {
  return source
    .flags(namespace)
    .flatMap((flag) => (flag.key === key ? [] : reportReference('flags', flag, referencesOfFlag(flag), 'flags', key)))
}

/** Returns the flags that refer to a flag. */
export function findReferringFlags(
  source: DefinitionSource,
  namespace: string,
  key: string,
): readonly FlagDefinition[] {
  const names = (flag: FlagDefinition) => referencesOfFlag(flag).some(({ flags }) => flags.has(key))
  return source.flags(namespace).filter((flag) => flag.key !== key && names(flag))
}

/** Returns the other flags that depend on one of these flags or segments, directly or indirectly. */
export function* findTransitiveDependents(
  source: DefinitionSource,
  namespace: string,
  needed: readonly { readonly kind: 'flag' | 'segment'; readonly key: string }[],
): Steps<readonly FlagDefinition[]> {
  yield* readReferencesAhead(source.flags(namespace))
  const reached = { flag: new Set<string>(), segment: new Set<string>() }
  for (const { kind, key } of needed) reached[kind].add(key)
  const namesReached = ({ flags, segments }: References) =>
    flags.size + segments.size > 0 && !(reached.flag.isDisjointFrom(flags) && reached.segment.isDisjointFrom(segments))
  const found: FlagDefinition[] = []
  let count = 0
  while (count < reached.flag.size + reached.segment.size) {
    count = reached.flag.size + reached.segment.size
    yield
    for (const segment of source.segments(namespace))
      if (referencesOfSegment(segment).some(namesReached)) reached.segment.add(segment.key)
    for (const flag of source.flags(namespace)) {
      if (!referencesOfFlag(flag).some(namesReached) || reached.flag.has(flag.key)) continue
      reached.flag.add(flag.key)
      found.push(flag)
    }
  }
  return found
}

/** Returns an issue for each reference to a segment. */
export function findSegmentDependents(source: DefinitionSource, namespace: string, key: string): InputIssue[] {
  return [
    ...source
      .flags(namespace)
      .flatMap((flag) => reportReference('flags', flag, referencesOfFlag(flag), 'segments', key)),
    ...source
      .segments(namespace)
      .flatMap((one) =>
        one.key === key ? [] : reportReference('segments', one, referencesOfSegment(one), 'segments', key),
      ),
  ]
}

/** Returns the keys of all flags and segments to which a flag or segment refers in any environment. */
export function collectReferences(definition: FlagDefinition | SegmentDefinition) {
  const references = 'variations' in definition ? referencesOfFlag(definition) : referencesOfSegment(definition)
  return {
    flags: references.flatMap(({ flags }) => [...flags.keys()]),
    segments: references.flatMap(({ segments }) => [...segments.keys()]),
  }
}

/**
 * Returns a test for whether anything refers to a flag or segment. It reads each definition only once, so a write can
 * afford to delete thousands.
 */
export function createReferenceFinder(
  source: DefinitionSource,
): (kind: 'flag' | 'segment', namespace: string, key: string) => boolean {
  const known = new Map<string, Readonly<Record<'flag' | 'segment', ReadonlySet<string>>>>()
  const read = (namespace: string) => {
    const all = [...source.flags(namespace), ...source.segments(namespace)].map(collectReferences)
    const found = {
      flag: new Set(all.flatMap(({ flags }) => flags)),
      segment: new Set(all.flatMap(({ segments }) => segments)),
    }
    known.set(namespace, found)
    return found
  }
  return (kind, namespace, key) => (known.get(namespace) ?? read(namespace))[kind].has(key)
}

/** The dependents of a flag, by key. */
export interface FlagDependents {
  readonly flags: string[]
  readonly segments: string[]
}

/** Returns all referenced flags with their dependents. */
export function indexDependents(source: DefinitionSource, namespace: string): ReadonlyMap<string, FlagDependents> {
  const named = new Map<string, FlagDependents>()
  function note(kind: keyof FlagDependents, dependent: string, references: readonly References[]): void {
    for (const key of new Set(references.flatMap(({ flags }) => [...flags.keys()]))) {
      const by = named.get(key) ?? { flags: [], segments: [] }
      named.set(key, by)
      if (kind !== 'flags' || key !== dependent) by[kind].push(dependent)
    }
  }
  for (const flag of source.flags(namespace)) note('flags', flag.key, referencesOfFlag(flag))
  for (const segment of source.segments(namespace)) note('segments', segment.key, referencesOfSegment(segment))
  return named
}

/** Returns the segments that flags refer to in any environment, directly or through other segments. */
export function findSegmentsInUse(source: DefinitionSource, namespace: string): ReadonlySet<string> {
  const segments = new Map(source.segments(namespace).map((segment) => [segment.key, segment]))
  const listSegmentKeys = (references: readonly References[]) => references.flatMap((one) => [...one.segments.keys()])
  const named = source.flags(namespace).flatMap((flag) => listSegmentKeys(referencesOfFlag(flag)))
  return findReachable(named, (key) => {
    const segment = segments.get(key)
    return segment ? listSegmentKeys(referencesOfSegment(segment)) : []
  })
}

function reportReference(
  section: 'flags' | 'segments',
  dependent: { readonly key: string },
  references: readonly References[],
  kind: keyof References,
  key: string,
): InputIssue[] {
  const path = references.map((reference) => reference[kind].get(key)).find((found) => found !== undefined)
  if (path === undefined) return []
  const named = kind === 'flags' ? 'flag' : 'segment'
  return [{ path: `${joinPath(section, dependent.key)}.${path}`, message: `refers to the ${named} "${key}"` }]
}

function referencesOfFlag(flag: FlagDefinition): readonly References[] {
  return remembered(flag, () => {
    // All other environments inherit the references of `default`.
    const environments = [defaultEnvironment, ...listOverridingEnvironments(flag, 'rules', 'prerequisites')]
    return environments.map((environment) => {
      const { targeting, locate } = getEffectiveSettings(flag, environment)
      return collectFlagReferences(targeting, locate)
    })
  })
}

function referencesOfSegment(segment: SegmentDefinition): readonly References[] {
  return remembered(segment, () => [collectSegmentReferences(segment)])
}

function remembered(definition: FlagDefinition | SegmentDefinition, find: () => readonly References[]) {
  const found = known.get(definition) ?? find()
  known.set(definition, found)
  return found
}

/** The other flags of a namespace. Can include the current or an earlier version of the flag itself. */
export interface OtherFlags {
  flag(key: string): FlagDefinition | undefined
  /** Maps environments to the number of flags that name them. */
  readonly environments: ReadonlyMap<string, number>
}
