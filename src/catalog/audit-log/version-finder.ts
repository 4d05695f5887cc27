import { loggedResource, partName } from '../../base/register-keys.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { extractStamp } from '../../evaluation/model/version-order.ts'
import type { PartStamps } from '../../evaluation/ruleset/flag-version.ts'
import { splitFlag } from '../../evaluation/ruleset/registers.ts'
import { createRuleset } from '../../evaluation/ruleset/ruleset.ts'
import { withoutProvenance } from '../model/resource-change.ts'
import type { LogEntry, ResourceKind } from './log-entry.ts'
import { decodeReplaced } from './replaced-definition.ts'

/** Stamps of the registers of a version of a flag or segment, by the part of their key after the resource's key. */
export interface VersionRegisters {
  /** The current registers, and those that the newest write changed or deleted. */
  readonly parts: PartStamps
  /** The registers that were deleted earlier. */
  readonly gone: PartStamps
}

/** Reconstructs versions from the audit log. */
export interface VersionFinder {
  /** Returns the registers of a version, or undefined if the log does not contain them. */
  findRegisters(namespace: string, kind: ResourceKind, key: string, version: string): VersionRegisters | undefined
  /** Returns the definition with this version, or null if the log no longer has all of its entries. */
  findDefinition(namespace: string, kind: ResourceKind, key: string, version: string): unknown
  /** Returns the definition before the entry, or null if there was none or the log does not have it. */
  definitionBefore(entry: LogEntry): unknown
}

/** Maximum entries to read to find a version. The entry that replaced a merged version is one of the next ones. */
const laterEntriesMax = 10

export function createVersionFinder(
  recordsAbout: (resource: string) => RegisterRecord[],
  read: (record: RegisterRecord) => LogEntry | undefined,
): VersionFinder {
  /** Returns the entry of a version's newest write, and some later ones, oldest first. */
  function entriesSince(resource: string, version: string): LogEntry[] {
    const later = recordsAbout(resource).filter(({ stamp }) => stamp >= extractStamp(version))
    const oldest = later.sort((a, b) => (a.stamp < b.stamp ? -1 : 1)).slice(0, laterEntriesMax)
    return oldest.map(read).filter((entry) => entry !== undefined)
  }

  function definitionBefore(entry: LogEntry): unknown {
    const { namespace, kind, key, before } = entry
    if (before === null) return null
    const records = recordsAbout(loggedResource(namespace, kind, key))
    const findEntry = (version: string) => {
      const record = records.find(({ stamp }) => stamp === version)
      return record && read(record)
    }
    // Views of the log change the definitions of their entries, and add entries for scheduled changes.
    const stored = findEntry(entry.version)
    if (stored?.replaced && stored.before === before) return decodeReplaced(stored.replaced, stored.after) ?? null
    const author = findEntry(before)
    return (author ? author.after : mergedFlag(entry, findEntry)) ?? null
  }

  return {
    definitionBefore,

    findRegisters(namespace, kind, key, version) {
      for (const { life, ...entry } of entriesSince(loggedResource(namespace, kind, key), version)) {
        const { parts = {}, gone = {} } = life ?? {}
        if (entry.version === version) {
          const written = Object.fromEntries(entry.registers.map((name) => [name, version]))
          return { parts: entry.after === null ? written : { ...parts, ...written }, gone }
        }
        if (entry.before === version && life?.parts) return { parts, gone }
      }
      return undefined
    },

    findDefinition(namespace, kind, key, version) {
      const entries = entriesSince(loggedResource(namespace, kind, key), version)
      const author = entries.find((entry) => entry.version === version)
      const successor = entries.find((entry) => entry.before === version)
      return author?.after ?? (successor ? definitionBefore(successor) : null)
    },
  }
}

/** Returns the result of concurrent writes that the entry replaced. Undefined if the log lacks one of them. */
function mergedFlag(
  { namespace, key, life }: LogEntry,
  findEntry: (stamp: string) => LogEntry | undefined,
): FlagDefinition | undefined {
  const ruleset = createRuleset()
  for (const [name, stamp] of Object.entries(life?.parts ?? {})) {
    const author = findEntry(stamp)
    if (!author?.after) return undefined
    const definition = { ...(author.after as FlagDefinition), namespace, key }
    const written = splitFlag(definition, author.life ?? { birth: '', ended: '' })
    const register = written.find((one) => partName(one.key) === name)
    if (register) ruleset.apply([{ ...register, stamp }])
  }
  const flag = ruleset.flag(namespace, key)
  return flag && withoutProvenance(flag)
}
