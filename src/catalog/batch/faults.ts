import type { InputFault } from '../../base/errors.ts'
import type { RegisterChange } from '../../base/register.ts'
import { resourceKey } from '../../base/register-keys.ts'
import { checkEdits, type Existing } from '../../evaluation/compile/check/check-references.ts'
import {
  type DefinitionSource,
  flagDependents,
  referenceFinder,
  segmentDependents,
} from '../../evaluation/model/dependents.ts'
import type { Flag, FlagDefinition, Segment, SegmentDefinition } from '../../evaluation/model/model.ts'
import { joinPath } from '../../evaluation/model/values/well-formed.ts'
import type { Generation } from '../../evaluation/ruleset/registers.ts'
import type { Pause } from '../run-with-pauses.ts'

export interface Definition {
  readonly key: string
  readonly namespace: string
}

/** A change of a flag or segment. `after` is null for a deletion. */
export interface Planned<D, T> extends Definition {
  readonly before: T | undefined
  readonly after: D | null
  readonly life: Generation
  /** The registers to write. */
  readonly own: readonly RegisterChange[]
}

export interface AllPlanned {
  readonly flags: readonly Planned<FlagDefinition, Flag>[]
  readonly segments: readonly Planned<SegmentDefinition, Segment>[]
}

/** Returns the fault with its path in the document `{flags: {KEY: …}, segments: {KEY: …}}`. */
export function within(kind: 'flag' | 'segment', key: string, { path, message }: InputFault): InputFault {
  const start = joinPath(`${kind}s`, key)
  return { path: path === '' || path.startsWith('[') ? start + path : `${start}.${path}`, message }
}

/** Returns the new references to missing resources, and the remaining references to deleted ones. */
export async function referenceFaults(
  ruleset: Existing & DefinitionSource,
  planned: AllPlanned,
  pause: Pause,
): Promise<readonly InputFault[]> {
  const faults: InputFault[] = []
  const flags = planned.flags.flatMap(({ after }) => after ?? [])
  const segments = planned.segments.flatMap(({ after }) => after ?? [])
  const touched = new Set([
    ...planned.flags.map(({ namespace, key }) => resourceKey('flag', namespace, key)),
    ...planned.segments.map(({ namespace, key }) => resourceKey('segment', namespace, key)),
  ])
  const left = untouched(ruleset, touched)
  for (const { kind, index, faults: found } of checkEdits(left, ruleset, flags, segments)) {
    const { key } = (kind === 'flag' ? flags : segments)[index] as Definition
    faults.push(...found.map((fault) => within(kind, key, fault)))
    await pause()
  }
  const isReferenced = referenceFinder(left)
  for (const { namespace, key, after } of planned.flags) {
    if (after !== null || !isReferenced('flag', namespace, key)) continue
    faults.push(...flagDependents(left, namespace, key))
    await pause()
  }
  for (const { namespace, key, after } of planned.segments) {
    if (after !== null || !isReferenced('segment', namespace, key)) continue
    faults.push(...segmentDependents(left, namespace, key))
    await pause()
  }
  return faults
}

/** Returns the ruleset without some flags and segments, given as results of `resourceKey`. */
export function untouched(
  ruleset: Existing & DefinitionSource,
  touched: ReadonlySet<string>,
): Existing & DefinitionSource {
  const keep = (kind: 'flag' | 'segment') => (one: Definition) =>
    !touched.has(resourceKey(kind, one.namespace, one.key))
  return {
    flag: (namespace, key) => (keep('flag')({ namespace, key }) ? ruleset.flag(namespace, key) : undefined),
    segment: (namespace, key) => (keep('segment')({ namespace, key }) ? ruleset.segment(namespace, key) : undefined),
    flags: (namespace) => ruleset.flags(namespace).filter(keep('flag')),
    segments: (namespace) => ruleset.segments(namespace).filter(keep('segment')),
  }
}
