import { readPartKeys } from '../../evaluation/model/part-keys.ts'
import { extractStamp, isOlder, stampDigits } from '../../evaluation/model/version-order.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { ChangeLog } from '../audit-log/change-log.ts'

interface KnownVersionDeps {
  readonly ruleset: Pick<Ruleset, 'flag' | 'generation' | 'segment' | 'segmentVersion'>
  readonly log: Pick<ChangeLog, 'findRegisters' | 'findRegister'>
}

/**
 * Returns whether this node has a version, or later writes that replaced it. `version` belongs to a flag or segment
 * with this key, or to its deletion. Returns false if the audit log does not reach back far enough.
 */
export function hasVersion(deps: KnownVersionDeps, namespace: string, key: string, version: string): boolean {
  return hasSegmentVersion(deps, namespace, key, version) || hasFlagVersion(deps, namespace, key, version)
}

function hasSegmentVersion(
  { ruleset, log }: KnownVersionDeps,
  namespace: string,
  key: string,
  version: string,
): boolean {
  const newest = ruleset.segmentVersion(namespace, key) ?? ruleset.generation('segment', namespace, key).gone?.segment
  if (newest === undefined || newest === version) return newest === version
  const stamp = extractStamp(version)
  const stored = [key, ...readPartKeys({ ...ruleset.segment(namespace, key), key })]
  const isLogged = stored.some((name) => log.findRegister({ namespace, kind: 'segment', key: name, version: stamp }))
  // With the same newest write, another version can lack an older one.
  return isLogged && isOlder(version, newest)
}

function hasFlagVersion({ ruleset, log }: KnownVersionDeps, namespace: string, key: string, version: string): boolean {
  if (ruleset.flag(namespace, key)?.version === version) return true
  const { parts = {}, gone = {} } = ruleset.generation('flag', namespace, key)
  const stored: Readonly<Record<string, string>> = { ...gone, ...parts }
  const newest = Object.values(stored).reduce((later, stamp) => (stamp > later ? stamp : later), '')
  if (newest < extractStamp(version)) return false
  // The prefix of a stamp accepts any later write.
  if (version.length < stampDigits) return true
  const wanted = log.findRegisters(namespace, 'flag', key, version)
  if (!wanted) return false
  const isAsNew = ([name, stamp]: [string, string]) => (stored[name] ?? '') >= stamp
  // A flag lists only recent deletions, but the deletion of the newest write must have been here.
  const isGone = ([name, stamp]: [string, string]) =>
    (stored[name] === undefined && stamp !== extractStamp(version)) || isAsNew([name, stamp])
  return Object.entries(wanted.parts).every(isAsNew) && Object.entries(wanted.gone).every(isGone)
}
