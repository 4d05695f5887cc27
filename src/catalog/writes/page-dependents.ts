import type { Existing } from '../../evaluation/compile/check/check-references.ts'
import { isAvailableToBrowsers } from '../../evaluation/model/available-to.ts'
import { collectReferences, createReferenceFinder, findFlagDependents } from '../../evaluation/model/dependents.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { findReachable } from '../../evaluation/model/references.ts'
import type { ResourceChange } from '../model/resource-change.ts'
import { type Finding, type PendingWrite, previewResult } from './pending-write.ts'

interface FlagChange extends ResourceChange {
  readonly before: FlagDefinition | null
  readonly after: FlagDefinition
}

/**
 * Finds flags that become server-only while a browser flag depends on them, which would break that flag in browsers.
 * Batches and imports keep such a flag available instead, but never expose one that was hidden before.
 */
export function* checkPageDependents(write: PendingWrite): Iterable<Finding | undefined> {
  const hiding = write.changes.filter(hidesFlag)
  if (hiding.length === 0) return
  const result = previewResult(write)
  for (const [namespace, changes] of Map.groupBy(hiding, (change) => change.namespace)) {
    const pageFlags = write.others.flags(namespace).filter(isAvailableToBrowsers)
    const pages = { flags: () => pageFlags, segments: () => [] }
    const isReferenced = write.isSingle ? () => true : createReferenceFinder(pages)
    const published = new Map(changes.flatMap((change) => (change.before ? [[change.key, change] as const] : [])))
    const kept = new Set<string>()
    for (const change of changes) {
      if (kept.has(change.key) || !isReferenced('flag', namespace, change.key)) continue
      const [dependent] = findFlagDependents(pages, namespace, change.key)
      yield
      if (!dependent) continue
      const needed = serverFlagsBehind(result, change.after).map((key) => published.get(key))
      if (!needed.every((other) => other !== undefined)) {
        yield brokenForPages(change, dependent.path)
        continue
      }
      for (const other of needed) {
        if (!kept.has(other.key)) yield keptForPages(other, dependent.path)
        kept.add(other.key)
      }
    }
  }
}

function hidesFlag(change: ResourceChange): change is FlagChange {
  if (change.kind !== 'flag' || !change.after) return false
  const { before, after } = change as FlagChange
  return !isAvailableToBrowsers(after) && (!before || isAvailableToBrowsers(before))
}

/** Returns the keys of the flags for servers only that an evaluation of this flag needs, including its own. */
function serverFlagsBehind(result: Existing, { namespace, key }: FlagDefinition): readonly string[] {
  const serverFlag = (name: string) => {
    const flag = result.flag(namespace, name)
    return flag && !isAvailableToBrowsers(flag) ? flag : undefined
  }
  const reached = findReachable([key], (name) => {
    const flag = serverFlag(name)
    return flag ? collectReferences(flag).flags : []
  })
  return [...reached].filter(serverFlag)
}

function keptForPages(change: FlagChange, dependent: string): Finding {
  const availableTo = change.before?.availableTo
  const message = `still includes "page", because a flag that browser apps receive needs this one: ${dependent}. Set availableTo to ["server"] there too`
  return {
    ...rejected(change, dependent),
    warning: { code: 'KEPT_FOR_PAGES', path: 'availableTo', message },
    adjust(after) {
      const { availableTo: _, ...flag } = after as FlagDefinition
      return availableTo ? { ...flag, availableTo } : flag
    },
  }
}

function brokenForPages(change: FlagChange, dependent: string): Finding {
  const message = `does not include "page", so browser apps cannot evaluate a flag that refers to this one: ${dependent}. Remove this reference, or set availableTo to ["server"] there too`
  return { ...rejected(change, dependent), warning: { code: 'BROKEN_FOR_PAGES', path: 'availableTo', message } }
}

function rejected(change: FlagChange, dependent: string): Finding {
  const message = `must include "page", because a flag that browser apps receive refers to this one: ${dependent}`
  return { change, faults: [{ path: 'availableTo', message }] }
}
