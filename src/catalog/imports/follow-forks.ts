import { mapInSteps, type Steps } from '../../base/pauses/steps.ts'
import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, SegmentDefinition } from '../../evaluation/model/model.ts'
import { collectFlagReferences } from '../../evaluation/model/references.ts'
import type { Sections } from '../batch/document-sections.ts'
import { parseForkKey } from '../writes/links/fork-keys.ts'
import type { Sources } from './flag-merge.ts'
import { withSegmentKeys } from './fork-segments.ts'
import type { ImportCatalog } from './types.ts'

/**
 * Another server's file can refer to segments that it does not contain. If an earlier import stored one of them as
 * `KEY.ENVIRONMENT`, this points the file's rules to it, because `KEY` has another environment's users.
 */
export function* followForks(
  { ruleset }: ImportCatalog,
  file: Sections,
  sources: Sources,
  namespace: string,
): Steps<Sections> {
  const fileKeys = new Set((file.segments as readonly SegmentDefinition[]).map(({ key }) => key))
  let flags = file.flags as readonly FlagDefinition[]
  for (const [environment, source] of sources) {
    const forks = ruleset.segments(namespace).flatMap(({ key }) => {
      const original = parseForkKey(key, environment)
      return original === undefined || fileKeys.has(original) || fileKeys.has(key) ? [] : [{ original, key }]
    })
    if (forks.length === 0) continue
    const listUsed = (flag: FlagDefinition | undefined) =>
      flag ? [...collectFlagReferences(getEffectiveSettings(flag, environment).targeting).segments.keys()] : []
    const usedByAny = new Set((yield* mapInSteps(ruleset.flags(namespace), listUsed)).flat())
    flags = yield* mapInSteps(flags, (flag) => {
      // A later import may have returned to `KEY`, so prefer what this flag, or else its environment, uses now.
      const usedByFlag = listUsed(ruleset.flag(namespace, flag.key))
      const rank = (key: string) => Number(usedByFlag.includes(key)) + Number(usedByAny.has(key))
      const newKeys = new Map<string, string>()
      for (const { original, key } of forks)
        if (rank(key) >= rank(newKeys.get(original) ?? original)) newKeys.set(original, key)
      if (sources.size === 1) return withSegmentKeys(flag, newKeys)
      const settings = flag.environments?.[source]
      return settings
        ? { ...flag, environments: { ...flag.environments, [source]: withSegmentKeys(settings, newKeys) } }
        : flag
    })
  }
  return { ...file, flags }
}
