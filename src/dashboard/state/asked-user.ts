import { computed } from '@preact/signals'
import { texts } from '../texts.ts'
import { createStoredSignal } from './create-stored-signal.ts'

/** The key and attributes of a user, as typed. */
export interface AskedUser {
  readonly key: string
  /** One `name=value` per line. */
  readonly attributes: string
}

const usersMax = 10
const held = createStoredSignal('flags.users', '[]')

/** The last users that this browser has looked up, newest first. */
export const askedUsers = computed<readonly AskedUser[]>(() => {
  try {
    return JSON.parse(held.value)
  } catch {
    return []
  }
})

export function rememberUser(user: AskedUser): void {
  if (user.key === '') return
  const others = askedUsers.peek().filter(({ key }) => key !== user.key)
  held.value = JSON.stringify([user, ...others].slice(0, usersMax))
}

/** Returns the user with the attributes last entered for them, because a link only carries the key. */
export function recallUser(key: string): AskedUser {
  return askedUsers.peek().find((one) => one.key === key) ?? { key, attributes: '' }
}

/** Parses the attributes. Throws a user-facing error if a line is not a name-value pair. */
export function parseAttributes({ attributes }: AskedUser): Readonly<Record<string, string>> {
  const lines = attributes.split('\n').filter((line) => line.trim() !== '')
  const pairs = lines.map((line) => {
    const at = line.indexOf('=')
    if (at < 1) throw new Error(texts.tryIt.noPair(line.trim()))
    return [line.slice(0, at).trim(), line.slice(at + 1).trim()]
  })
  return Object.fromEntries(pairs)
}
