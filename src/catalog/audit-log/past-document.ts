import { FlagsError } from '../../base/errors.ts'
import { pageEntriesMax } from '../../base/limits.ts'
import type { FlagDefinition, SegmentDefinition } from '../../evaluation/model/model.ts'
import { createRuleset, type RegisterValue, type Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { ResourceModel, Stored } from '../model/resource-model.ts'
import type { ChangeLog } from './change-log.ts'
import type { LogEntry } from './log-entry.ts'
import { environmentsAt, type PastDeps, registersAt } from './past-ruleset.ts'

export interface PastDocumentDeps<F extends FlagDefinition & Stored, S extends SegmentDefinition & Stored>
  extends PastDeps<F, S> {
  readonly log: PastDeps<F, S>['log'] & Pick<ChangeLog, 'query'>
}

/**
 * Returns all flags and segments at a given time (wall clock ms). Throws NOT_FOUND if the audit log does not reach back
 * far enough.
 */
export async function wholeRulesetAt<F extends FlagDefinition & Stored, S extends SegmentDefinition & Stored>(
  deps: PastDocumentDeps<F, S>,
  atMs: number,
): Promise<Ruleset> {
  const { flags, segments, log, pause } = deps
  const sinceMs = log.completeSinceMs()
  if (sinceMs > atMs) {
    const message = `The audit log begins on ${new Date(sinceMs).toISOString()}, so it does not have the flags of an earlier time.`
    throw new FlagsError('NOT_FOUND', message)
  }
  const changed = await changedSince(deps, atMs)
  const registers = [...unchanged(flags, deps, changed), ...unchanged(segments, deps, changed)]
  for (const { kind, namespace, key } of changed.values()) {
    const question = { namespace, key, atMs }
    registers.push(...(kind === 'flag' ? registersAt(flags, deps, question) : registersAt(segments, deps, question)))
    await pause()
  }
  const past = createRuleset()
  past.apply(registers)
  past.apply(past.namespaces().flatMap((namespace) => environmentsAt(deps, namespace, atMs)))
  return past
}

type Changed = ReadonlyMap<string, Pick<LogEntry, 'kind' | 'namespace' | 'key'>>

function nameOf({ kind, namespace, key }: { readonly kind: string; readonly namespace: string; readonly key: string }) {
  return `${kind} ${namespace} ${key}`
}

/** Returns the flags and segments that have changed since then, also deleted ones. */
async function changedSince(
  { log, pause }: Pick<PastDocumentDeps<never, never>, 'log' | 'pause'>,
  atMs: number,
): Promise<Changed> {
  const changed = new Map<string, LogEntry>()
  let cursor: string | undefined
  do {
    const page = log.query({ fromMs: atMs + 1, limit: pageEntriesMax, ...(cursor !== undefined && { cursor }) })
    for (const entry of page.entries)
      if (entry.kind === 'flag' || entry.kind === 'segment') changed.set(nameOf(entry), entry)
    cursor = page.nextCursor
    await pause()
  } while (cursor !== undefined)
  return changed
}

/** Returns the registers of all flags or segments without later changes. */
function unchanged<D extends { readonly namespace: string }, T extends D & Stored>(
  model: ResourceModel<D, T>,
  { ruleset, collection }: Pick<PastDocumentDeps<never, never>, 'ruleset' | 'collection'>,
  changed: Changed,
): readonly RegisterValue[] {
  const all = ruleset.namespaces().flatMap((namespace) => model.all(namespace))
  const staying = all.filter(({ namespace, key }) => !changed.has(nameOf({ kind: model.kind, namespace, key })))
  return staying.flatMap((one) => model.registerKeys(one)).flatMap((registerKey) => collection.get(registerKey) ?? [])
}
