import { wallMsOf } from '../../../base/register.ts'
import type { ChangeLog } from '../../../catalog/audit-log/change-log.ts'
import type { LogEntry } from '../../../catalog/audit-log/log-entry.ts'
import { formatInstant } from '../../../evaluation/compile/time/instant.ts'
import { defaultEnvironment } from '../../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import { formerKeyIn } from '../../../evaluation/model/rename-reason.ts'
import type { LastWrites } from '../../../evaluation/ruleset/assemble-flag.ts'
import type { PartStamps } from '../../../evaluation/ruleset/flag-version.ts'
import { settingsPart } from '../../../evaluation/ruleset/flag-version.ts'
import type { Ruleset } from '../../../evaluation/ruleset/ruleset.ts'

/** What identifies the settings of a flag in an environment, and so the evidence about them. */
export interface SettingsOrigin extends Partial<LastWrites> {
  readonly key: string
  readonly createdAt: string
}

export type FindOrigin = (flag: Flag, environment: string) => SettingsOrigin

type Log = Pick<ChangeLog, 'entriesOf'>

/**
 * A rename writes all registers under a new key. With the audit log, the returned function finds the key and the
 * writes from before, so that the evidence stays.
 */
export function originFinder(ruleset: Pick<Ruleset, 'lastWrites'>, log?: Log): FindOrigin {
  const renames = new WeakMap<Flag, readonly Rename[]>()
  return (flag, environment) => {
    const { namespace, key, createdAt } = flag
    let origin: SettingsOrigin = { key, createdAt, ...ruleset.lastWrites(namespace, key, environment) }
    for (const { stamp, parts, ...former } of log
      ? renames.getOrInsertComputed(flag, () => renamesOf(flag, log))
      : []) {
      const before = (part: keyof LastWrites) =>
        origin[part] === stamp
          ? (parts[settingsPart(part, environment)] ?? parts[settingsPart(part, defaultEnvironment)])
          : origin[part]
      origin = { ...former, switch: before('switch'), targeting: before('targeting') }
    }
    return origin
  }
}

/** The stamp of a rename, and the flag before it. */
interface Rename extends Pick<Flag, 'key' | 'createdAt'> {
  readonly stamp: string
  readonly parts: PartStamps
}

/** Returns the renames that led to a key, the newest first. */
function renamesOf(
  { namespace, key, createdAt }: Pick<Flag, 'namespace' | 'key' | 'createdAt'>,
  log: Log,
): readonly Rename[] {
  const find = (name: string, matches: (entry: LogEntry) => boolean) =>
    Iterator.from(log.entriesOf(namespace, 'flag', name)).find(matches)
  const birth = find(key, ({ version }) => wallMsOf(version) >= Date.parse(createdAt))
  const formerKey = formerKeyIn(birth?.reason)
  if (!birth || formerKey === undefined) return []
  // An entry has the registers that its write has found.
  const { life } = find(formerKey, ({ version }) => version === birth.version) ?? {}
  if (!life?.parts || !life.birth || wallMsOf(life.birth) >= Date.parse(createdAt)) return []
  const former = { key: formerKey, createdAt: formatInstant(wallMsOf(life.birth)) }
  return [{ ...former, stamp: birth.version, parts: life.parts }, ...renamesOf({ ...former, namespace }, log)]
}
