import { FlagsError } from '../base/errors.ts'
import { createHash } from '../base/hashing/node-crypto.ts'
import { registerKeyBytesMax, registerValueBytesMax } from '../base/limits.ts'
import type { RegisterChange } from '../base/register.ts'
import { isRegisterKey, isRegisterValue } from '../crdt/delta.ts'

/** An unfinished hash of the keys and values of a write. */
export type ContentHash = ReturnType<typeof createHash>

const checkedAhead = new WeakMap<readonly RegisterChange[], ContentHash>()

/** Checks the changes of a local write, and returns their hash. Throws MALFORMED or LIMIT_EXCEEDED. */
export function checkChanges(changes: readonly RegisterChange[]): ContentHash {
  if (!checkedAhead.has(changes)) for (const _ of checkChangesAhead(changes));
  const content = checkedAhead.get(changes) as ContentHash
  checkedAhead.delete(changes)
  return content
}

/**
 * Runs `checkChanges` ahead of the write, in pausable steps. This is three quarters of a large write's cost, and the
 * only part that does not depend on the replica's state.
 */
export function* checkChangesAhead(changes: readonly RegisterChange[]): Generator<undefined, void> {
  const keys = new Set<string>()
  const content = createHash('sha256')
  for (const { key, value } of changes) {
    if (!isRegisterKey(key)) {
      const message = `A register key must be well-formed text of 1-${registerKeyBytesMax} bytes.`
      throw new FlagsError('LIMIT_EXCEEDED', message)
    }
    if (!isRegisterValue(value))
      throw new FlagsError('LIMIT_EXCEEDED', `The value of a register exceeds ${registerValueBytesMax} bytes.`)
    keys.add(key)
    content.update(`${key.length} ${key} ${value?.length} `)
    if (value) content.update(value)
    yield
  }
  if (keys.size !== changes.length || keys.size === 0) {
    const message = 'A write must change at least one register, and each only once. Nothing was changed.'
    throw new FlagsError('MALFORMED', message)
  }
  checkedAhead.set(changes, content)
}
