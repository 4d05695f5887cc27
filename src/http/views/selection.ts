import { z } from 'zod'
import type { Scope } from '../../base/scope.ts'
import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import { collectFlagReferences, collectSegmentReferences, findReachable } from '../../evaluation/model/references.ts'
import { hasTag } from '../../evaluation/model/tags.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'

/** Query parameters that select flags, as in `GET /flags`. A flag must match all of them. */
export const selectionFields = {
  keys: z.string().optional().describe('Only these keys, separated by commas'),
  prefix: z.string().optional().describe('Only keys with this prefix'),
  tag: z.string().optional().describe('Only flags with this tag'),
}

export interface Selection {
  readonly keys?: string | undefined
  readonly prefix?: string | undefined
  readonly tag?: string | undefined
}

/** Returns undefined if the query selects all flags. */
export function readSelection({ keys, prefix, tag }: Selection): Selection | undefined {
  return keys === undefined && prefix === undefined && tag === undefined ? undefined : { keys, prefix, tag }
}

/** Returns a test for whether a flag key is in the selection. */
export function createKeyFilter(
  ruleset: Pick<Ruleset, 'flag'>,
  namespace: string,
  { keys, prefix = '', tag }: Selection,
): (key: string) => boolean {
  const named = keys === undefined ? undefined : new Set(keys.split(','))
  return (key) =>
    (named === undefined || named.has(key)) &&
    key.startsWith(prefix) &&
    (tag === undefined || hasTag(ruleset.flag(namespace, key) ?? {}, tag))
}

/** Keys of flags and segments. */
export interface Parts {
  readonly flags: ReadonlySet<string>
  readonly segments: ReadonlySet<string>
}

/** Returns these flags and segments, and all that a client needs to evaluate them in the environment. */
export function withReferences(
  ruleset: Pick<Ruleset, 'flag' | 'segment'>,
  { namespace, environment }: Scope,
  start: { readonly flags: Iterable<string>; readonly segments?: Iterable<string> },
): Parts {
  const namedBy = (key: string) => {
    const flag = ruleset.flag(namespace, key)
    return flag && collectFlagReferences(getEffectiveSettings(flag, environment).targeting)
  }
  const flags = findReachable(start.flags, (key) => namedBy(key)?.flags.keys() ?? [])
  const named = [...flags].flatMap((key) => [...(namedBy(key)?.segments.keys() ?? [])])
  const segments = findReachable([...named, ...(start.segments ?? [])], (key) => {
    const segment = ruleset.segment(namespace, key)
    return segment ? collectSegmentReferences(segment).segments.keys() : []
  })
  return { flags, segments }
}
