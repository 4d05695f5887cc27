import { endedRegisterKey, isLogKey, parseEndedKey, parseLogKey } from '../../base/register-keys.ts'
import { writtenAtMs } from '../../catalog/audit-log/log-entry.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { WriteOptions } from '../../catalog/writes/write-options.ts'

/**
 * Revoked sessions, each stored as a tombstone. Nodes keep tombstones for 30 days regardless of the audit log's size,
 * which is longer than any session lasts. Versions up to 0.3.0 only recorded revocations in the audit log.
 */
export interface EndedSessions {
  /** `who` is the name or id of a person, or the id of one session. */
  end(who: string, options: WriteOptions): Promise<void>
  /** Returns the wall clock at which sessions were last ended, or 0. */
  endedMs(who: string): number
}

export function createEndedSessions({ keys, registers }: Pick<Catalog, 'keys' | 'registers'>): EndedSessions {
  const { collection, writes, log } = registers
  const ended = new Map<string, number>()

  registers.follow((changed) => {
    let isChanged = false
    for (const registerKey of changed) {
      const who = parseEndedSubject(registerKey)
      // The log can forget an entry early under load. The session stays ended.
      const record = who === undefined ? undefined : collection.get(registerKey)
      if (who === undefined || !record) continue
      ended.set(who, Math.max(ended.get(who) ?? 0, writtenAtMs(record)))
      isChanged = true
    }
    if (isChanged) keys.notifyChange()
  })

  return {
    async end(who, options) {
      const { actor, reason, requestId } = options
      const resource = { namespace: '', kind: 'session', key: toLogKey(who), registers: ['session'] } as const
      const change = { change: 'deleted', before: null, after: null, actor, reason, requestId } as const
      const changes = [{ key: endedRegisterKey(toLogKey(who)), value: null }, log.register({ ...resource, ...change })]
      await writes.write(changes, options)
    },

    endedMs: (who) => ended.get(toLogKey(who)) ?? 0,
  }
}

/** Returns whose sessions a register ends. */
function parseEndedSubject(registerKey: string): string | undefined {
  if (!isLogKey(registerKey)) return parseEndedKey(registerKey)
  const { kind, key } = parseLogKey(registerKey)
  return kind === 'session' ? key : undefined
}

/** Returns the text as the key of an audit log entry. Register keys use `|` as separator. */
function toLogKey(who: string): string {
  return who.toLowerCase().replaceAll('|', '%7c')
}
