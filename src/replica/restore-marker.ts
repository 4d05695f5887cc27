import { stampToWallMs } from '../base/register.ts'
import { restoreMarkerKey } from '../base/register-keys.ts'
import type { RegisterRecord } from '../crdt/register.ts'
import { makeStamp, noStamp } from '../crdt/stamp.ts'
import type { Collection, NodeId } from './ports.ts'

/** Describes the cluster's latest restore. It replicates with the data. */
export interface RestoreMarker {
  readonly backupWallMs: number
  /** 0 if unknown. */
  readonly restoredWallMs: number
  /** The `restoredWallMs` of the marker in the backup, or 0 if it had none. */
  readonly previousWallMs?: number
  /** The peers that took part. */
  readonly members: readonly NodeId[]
  /** True if the operator asked for a clone, so the original is known to exist. */
  readonly isClone?: boolean | undefined
}

export function encodeRestoreMarker(backupId: string, marker: RestoreMarker): RegisterRecord {
  const value = new TextEncoder().encode(JSON.stringify({ schema: 1, ...marker }))
  return { key: restoreMarkerKey, stamp: makeStamp(marker.restoredWallMs, 0, backupId), seen: noStamp, value }
}

/** Returns 0 if the data has never been restored. */
export function readRestoreTime(rules: Pick<Collection, 'get'>): number {
  return readRestoreMarker(rules)?.restoredWallMs ?? 0
}

export function readRestoreMarker(rules: Pick<Collection, 'get'>): RestoreMarker | undefined {
  const { stamp = '', value } = rules.get(restoreMarkerKey) ?? {}
  if (!value) return undefined
  // The first markers had no fields, and the backup's time in their stamp.
  const defaults = { backupWallMs: stampToWallMs(stamp), restoredWallMs: 0, members: [] }
  try {
    return { ...defaults, ...JSON.parse(new TextDecoder().decode(value)) }
  } catch {
    return defaults
  }
}
