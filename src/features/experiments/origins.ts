import { stampToWallMs } from '../../base/register.ts'
import type { ChangeLog } from '../../catalog/audit-log/change-log.ts'
import type { LogEntry } from '../../catalog/audit-log/log-entry.ts'
import { formatInstant } from '../../evaluation/compile/time/instant.ts'
import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import { parseFormerKey } from '../../evaluation/model/rename-reason.ts'
import type { LastWrites } from '../../evaluation/ruleset/assemble-flag.ts'
import type { Lineage } from '../../evaluation/ruleset/envelope.ts'
import type { PartStamps } from '../../evaluation/ruleset/flag-version.ts'
import { settingsPart } from '../../evaluation/ruleset/flag-version.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { FindOrigin } from './model/comparison.ts'
import { storedOrigin } from './model/comparison.ts'

type Log = Pick<ChangeLog, 'readEntries'>

/**
 * A rename rewrites all registers under a new key. The returned function looks up the earlier key and writes in the
 * audit log, so that the collected evidence survives.
 */
export function originBeforeRenames(ruleset: Pick<Ruleset, 'lastWrites'>, log: Log): FindOrigin {
  const renames = new WeakMap<Flag, readonly Rename[]>()
  return (flag, environment) => {
    let origin = storedOrigin(ruleset)(flag, environment)
    for (const { stamp, parts, ...former } of renames.getOrInsertComputed(flag, () => listRenames(flag, log))) {
      const before = (part: keyof Omit<LastWrites, keyof Lineage>, written = origin[part]) =>
        written === stamp
          ? (parts[settingsPart(part, environment)] ?? parts[settingsPart(part, defaultEnvironment)])
          : written
      origin = {
        ...former,
        switch: before('switch'),
        targeting: before('targeting'),
        began: before('targeting', origin.began ?? origin.targeting),
      }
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
function listRenames(
  { namespace, key, createdAt }: Pick<Flag, 'namespace' | 'key' | 'createdAt'>,
  log: Log,
): readonly Rename[] {
  const find = (name: string, matches: (entry: LogEntry) => boolean) =>
    Iterator.from(log.readEntries(namespace, 'flag', name)).find(matches)
  const birth = find(key, ({ version }) => stampToWallMs(version) >= Date.parse(createdAt))
  const formerKey = parseFormerKey(birth?.reason)
  if (!birth || formerKey === undefined) return []
  // An entry has the registers that its write has found.
  const { life } = find(formerKey, ({ version }) => version === birth.version) ?? {}
  if (!life?.parts || !life.birth || stampToWallMs(life.birth) >= Date.parse(createdAt)) return []
  const former = { key: formerKey, createdAt: formatInstant(stampToWallMs(life.birth)) }
  return [{ ...former, stamp: birth.version, parts: life.parts }, ...listRenames({ ...former, namespace }, log)]
}
