import {
  isLogKey,
  parseLogKey,
  parseRegisterKey,
  partName,
  resourceKey,
  toRegisterKey,
} from '../../base/register-keys.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import type { WriteFormat } from '../../replica/incomplete-writes.ts'
import type { Compression } from '../audit-log/entry-form.ts'
import { decodeEntry } from '../audit-log/log-entry.ts'
import { replaces, revive } from './revive.ts'

/** The log entries of a write list its registers. */
export function writeFormat(compression: Compression): WriteFormat {
  return {
    identifyResource,
    hasReferences,
    replaces: (winner, origin) => replaces(winner, origin),
    revive: (winner, loser, together) =>
      revive(winner, loser, () => {
        const resource = identifyResource(winner.key)
        const isEntry = ({ key, stamp }: RegisterRecord) =>
          stamp === winner.stamp && isLogKey(key) && identifyResource(key) === resource
        const entry = together.find(isEntry)
        return entry && decodeEntry(entry, compression)?.life?.birth
      }),
    readContent(record) {
      const resource = identifyResource(record.key)
      const entry = isLogKey(record.key) ? decodeEntry(record, compression) : undefined
      if (!resource || !entry) return undefined
      const { registers: changed, version, life, resources = 1 } = entry
      const registers = new Map<string, string>()
      // Rules refer to variations. A switch refers to nothing, so it does not wait for other registers.
      if (changed.some((name) => !name.startsWith('switch|')))
        for (const [name, stamp] of Object.entries(life?.parts ?? {}))
          registers.set(toRegisterKey(resource, name), stamp)
      for (const name of changed)
        registers.set(resource.startsWith(`${name}|`) ? resource : toRegisterKey(resource, name), version)
      return { resources, registers, birth: life?.birth || version, ended: life?.ended ?? '' }
    },
  }
}

/** Returns the flag or segment of a register or log entry. */
export function identifyResource(registerKey: string): string | undefined {
  const name = isLogKey(registerKey) ? parseLogKey(registerKey) : parseRegisterKey(registerKey)
  if (name?.kind !== 'flag' && name?.kind !== 'segment') return undefined
  return resourceKey(name.kind, name.namespace, name.key)
}

/** True for the parts of flags and segments, except for switches. */
export function hasReferences(registerKey: string): boolean {
  return (
    !isLogKey(registerKey) &&
    !partName(registerKey).startsWith('switch|') &&
    identifyResource(registerKey) !== undefined
  )
}
