import type { Warning } from '../../authoring/warnings/warning.ts'
import type { FlagsError, InputIssue } from '../../base/errors.ts'
import { resourceKey } from '../../base/register-keys.ts'
import type { Existing } from '../../evaluation/compile/check/check-references.ts'
import type { DefinitionSource } from '../../evaluation/model/dependents.ts'
import type { FlagDefinition, SegmentDefinition } from '../../evaluation/model/model.ts'
import { joinPath } from '../../evaluation/model/values/well-formed.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { ChangeLog } from '../audit-log/change-log.ts'
import type { ResourceChange } from '../model/resource-change.ts'
import type { WritePolicies } from './policies.ts'
import type { WriteOptions } from './write-options.ts'

/** Flags and segments, by key and as lists. */
export type Definitions = Existing & DefinitionSource

/** A write that is not stored yet, as the checks see it. */
export interface PendingWrite {
  readonly changes: readonly ResourceChange[]
  readonly options: WriteOptions
  /** True for a write of one flag or segment, and for its preview. False for batches and imports of any size. */
  readonly isSingle: boolean
  /** The definitions before the write. */
  readonly stored: Definitions
  /** The definitions that the write neither changes nor deletes. A single write also finds its own resource here. */
  readonly others: Definitions
  readonly policies: Pick<WritePolicies, 'rejections'>
  readonly environments: Pick<Ruleset, 'environment' | 'others' | 'startingOff'>
  readonly stops: Ruleset['stops']
  /** Wall clock. */
  readonly log: Pick<ChangeLog, 'history' | 'definitionBefore'>
  readonly nowMs: number
}

/**
 * The result of a check for one change. Paths are relative to the definition. For a deletion, they name the dependents.
 *
 * | `faults` | `warning` | Single write | Batch, import |
 * |---|---|---|---|
 * | some | absent | rejects | rejects |
 * | some | present | rejects | adjusts and warns, because earlier releases accepted the change there |
 * | none | either | adjusts and warns | adjusts and warns |
 */
export interface Finding {
  readonly change: ResourceChange
  readonly faults: readonly InputIssue[]
  /** The error of a policy, which the write throws unchanged. */
  readonly error?: FlagsError
  readonly warning?: Warning
  /** Returns the definition to store instead. It must be valid, because the checks do not run again. */
  readonly adjust?: (after: object) => object
}

/** A check of a write. It yields undefined where a large write can pause. */
export type Check = (write: PendingWrite) => Iterable<Finding | undefined>

export function resourceId({ kind, namespace, key }: Pick<ResourceChange, 'kind' | 'namespace' | 'key'>): string {
  return resourceKey(kind, namespace, key)
}

/** Returns the fault with its path in the document `{flags: {KEY: …}, segments: {KEY: …}}`. */
export function within(kind: 'flag' | 'segment', key: string, { path, message, cause }: InputIssue): InputIssue {
  const start = joinPath(`${kind}s`, key)
  return { path: path === '' || path.startsWith('[') ? start + path : `${start}.${path}`, message, cause }
}

/** Returns the definitions without some flags and segments, given as results of `resourceKey`. */
export function untouched(stored: Definitions, touched: ReadonlySet<string>): Definitions {
  const stays = (kind: 'flag' | 'segment', namespace: string, key: string) =>
    !touched.has(resourceKey(kind, namespace, key))
  return {
    flag: (namespace, key) => (stays('flag', namespace, key) ? stored.flag(namespace, key) : undefined),
    segment: (namespace, key) => (stays('segment', namespace, key) ? stored.segment(namespace, key) : undefined),
    flags: (namespace) => stored.flags(namespace).filter(({ key }) => stays('flag', namespace, key)),
    segments: (namespace) => stored.segments(namespace).filter(({ key }) => stays('segment', namespace, key)),
  }
}

/** Returns the flags and segments after the write. */
export function previewResult({ changes, others }: Pick<PendingWrite, 'changes' | 'others'>): Existing {
  const changed = new Map(changes.map((change) => [resourceId(change), change.after ?? undefined]))
  return {
    flag: (namespace, key) =>
      (changed.get(resourceKey('flag', namespace, key)) as FlagDefinition | undefined) ?? others.flag(namespace, key),
    segment: (namespace, key) =>
      (changed.get(resourceKey('segment', namespace, key)) as SegmentDefinition | undefined) ??
      others.segment(namespace, key),
  }
}
