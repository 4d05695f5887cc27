import { repointCondition } from '../../authoring/edits/repoint-segments.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'
import type { SegmentDefinition } from '../../evaluation/model/model.ts'
import { parseOverrideKey, toOverrideKey } from '../../evaluation/model/override-keys.ts'
import { findReferencedSegments } from '../../evaluation/model/referenced-segments.ts'
import { collectSegmentReferences, findReachable } from '../../evaluation/model/references.ts'
import { hasSameMembers } from '../overrides/has-same-members.ts'
import { isInitialized } from '../writes/declared-environments.ts'
import { parseForkKey } from '../writes/links/fork-keys.ts'
import type { ImportCatalog } from './types.ts'

interface Target {
  readonly namespace: string
  readonly environment: string
  /** The stored segments that other environments use. */
  readonly usedElsewhere: ReadonlySet<string>
}

/** Decides which segments of a file for one environment become overrides. Returns their new keys. */
export function* chooseOverrides(
  { ruleset, segments }: ImportCatalog,
  definitions: readonly SegmentDefinition[],
  { namespace, environment, usedElsewhere }: Target,
): Steps<Map<string, string>> {
  if (environment === defaultEnvironment) return new Map()
  const read = (key: string) => ruleset.segment(namespace, key)
  const fileKeys = new Set(definitions.map(({ key }) => key))
  const candidates = definitions.filter(
    ({ key }) => !parseOverrideKey(key) && !fileKeys.has(toOverrideKey(key, environment)),
  )
  const usedHere = findReferencedSegments(ruleset.flags(namespace), environment, read)
  const mustFork = findForksToKeep(ruleset.segments(namespace), definitions, [environment])
  const differing: string[] = []
  for (const definition of candidates) {
    yield
    const { key } = definition
    const isOnlyUsedHere = usedHere.has(key) && !usedElsewhere.has(key)
    const mayOverride = isInitialized(ruleset) && read(key) && !isOnlyUsedHere && !mustFork.has(key)
    if (
      read(toOverrideKey(key, environment)) ||
      (mayOverride && !hasSameMembers(segments.get(namespace, key), definition))
    )
      differing.push(key)
  }
  const nesting = candidates.filter((one) => collectSegmentReferences(one).segments.size > 0)
  const listOuter = (key: string) =>
    nesting.filter((one) => collectSegmentReferences(one).segments.has(key)).map((one) => one.key)
  return new Map([...findReachable(differing, listOuter)].map((key) => [key, toOverrideKey(key, environment)]))
}

/**
 * A file with several environments has a fork for each of them wherever a segment differs. Returns the file's segments
 * with overrides instead, and the new keys for its rules.
 */
export function convertForks(
  { ruleset }: ImportCatalog,
  definitions: readonly SegmentDefinition[],
  namespace: string,
  environments: readonly string[],
) {
  const isStored = (key: string) => ruleset.segment(namespace, key) !== undefined
  const fileKeys = new Set(definitions.map(({ key }) => key))
  const pairs = definitions.flatMap((segment) => environments.map((environment) => ({ segment, environment })))
  const forksByKey = Map.groupBy(pairs, ({ segment, environment }) => parseForkKey(segment.key, environment) ?? '')
  const groups = [...forksByKey].filter(([key, forks]) => key !== '' && forks.length > 1 && !fileKeys.has(key))
  const sharedKeys = new Map(groups.flatMap(([key, forks]) => forks.map(({ segment }) => [segment.key, key])))
  const mustFork = findForksToKeep(
    ruleset.segments(namespace),
    definitions.map((one) => renameSegments(one, sharedKeys)),
    environments,
  )
  // A segment that is the same everywhere again must also replace its stored overrides.
  const added = pairs
    .map(({ segment, environment }) => ({ ...segment, key: toOverrideKey(segment.key, environment) }))
    .filter(({ key }) => isStored(key) && !fileKeys.has(key))
  const newKeys = new Map<string, string>()
  for (const [key, forks] of groups) {
    if (mustFork.has(key)) continue
    for (const { segment, environment } of forks) newKeys.set(segment.key, toOverrideKey(key, environment))
    // `default` mirrors the first environment, and can only refer to a shared segment.
    const [first] = forks
    const hasShared = forks.some(({ environment }) => environment === defaultEnvironment)
    if (first && !hasShared && (!isStored(key) || environments.includes(defaultEnvironment)))
      added.push({ ...first.segment, key })
  }
  return { segments: [...definitions, ...added].map((one) => renameSegments(one, newKeys)), newKeys }
}

function renameSegments(segment: SegmentDefinition, newKeys: ReadonlyMap<string, string>): SegmentDefinition {
  const rename = (key: string) => newKeys.get(key) ?? key
  return { ...segment, key: rename(segment.key), ...(segment.if && { if: repointCondition(segment.if, rename) }) }
}

/**
 * Returns the file's segments that cannot become overrides: those that already have a fork, and those that a segment
 * outside the file includes, because it would bypass the override.
 */
function findForksToKeep(
  stored: readonly SegmentDefinition[],
  file: readonly SegmentDefinition[],
  environments: readonly string[],
): ReadonlySet<string> {
  const byKey = Map.groupBy(file, ({ key }) => key)
  const listInner = (segment: SegmentDefinition) => [...collectSegmentReferences(segment).segments.keys()]
  const forked = stored.flatMap(({ key }) => environments.flatMap((name) => parseForkKey(key, name) ?? []))
  const included = stored.filter(({ key }) => !byKey.has(key) && !parseOverrideKey(key)).flatMap(listInner)
  return findReachable([...forked, ...included], (key) => byKey.get(key)?.flatMap(listInner) ?? [])
}
