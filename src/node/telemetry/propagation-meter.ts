import type { Now } from '../../base/clock.ts'
import { stampToWallMs } from '../../base/register.ts'
import type { Collection, ReplicaEvent } from '../../replica/ports.ts'

/** Measures replication lag to this node. */
export interface PropagationMeter {
  /** Receives every event of the replica. */
  onEvent(event: ReplicaEvent): void
  /** Reports the lag in milliseconds for each remote change that becomes visible here. */
  onPropagated(listener: (tookMs: number) => void): void
}

export interface PropagationDeps {
  readonly rules: Pick<Collection, 'get'>
  readonly now: () => Now
  /** Earlier writes do not count, because they were stored before this process started. */
  readonly sinceWallMs: number
}

/**
 * Compares the time in the stamp of a change with the local clock, so the result includes the difference between the
 * clocks. Negative values count as 0. All registers of a write count once.
 */
export function createPropagationMeter({ rules, now, sinceWallMs }: PropagationDeps): PropagationMeter {
  const listeners: ((tookMs: number) => void)[] = []
  /** The writes that earlier parts of a large sync have already counted. */
  const counted = new Set<string | undefined>()
  return {
    onEvent(event) {
      if (event.type === 'merged') counted.clear()
      if (event.type !== 'changed' || event.local || listeners.length === 0) return
      const { wallMs } = now()
      const stamps = new Set(event.keys.map((key) => rules.get(key)?.stamp))
      for (const stamp of stamps.difference(counted)) {
        if (event.sync !== undefined) counted.add(stamp)
        const writtenMs = stamp === undefined ? 0 : stampToWallMs(stamp)
        if (writtenMs < sinceWallMs) continue
        for (const listener of listeners) listener(Math.max(0, wallMs - writtenMs))
      }
    },
    onPropagated: (listener) => void listeners.push(listener),
  }
}
