import { type ErrorCode, FlagsError } from '../../base/errors.ts'
import { isObject } from '../../base/is-object.ts'
import type { Segment } from '../../evaluation/model/model.ts'
import { readPartKeys, toPartKey } from '../../evaluation/model/part-keys.ts'
import { countCharacters, newListsMax } from '../model/user-lists.ts'

/*
 * A long list gets parts when few of its users change, because the audit log and each client receive everything that a
 * write changes.
 */

/** Lists are split above this size: about 820 UUIDs, or 17 KB in the audit log. */
const partedCharactersMin = 32_000
/** A change counts as small if it adds and removes at most this share of the users. */
const changedShareMax = 0.1
/** Errors that splitting a segment can cause, for example if its key is long. The list then stays in one piece. */
const causedByParts: readonly ErrorCode[] = ['INVALID', 'MALFORMED', 'RULESET_TOO_LARGE']

/** Returns whether a segment without parts is long enough for them, and their keys are free. */
export function canGetParts(
  { key, included = [] }: Segment,
  added: readonly string[],
  read: (key: string) => Segment | undefined,
): boolean {
  if (countCharacters(included) < partedCharactersMin) return false
  return partKeys(key, newListsMax([...included, ...added])).every((part) => !read(part))
}

function partKeys(key: string, count: number): readonly string[] {
  return Array.from({ length: count }, (_, index) => toPartKey(key, index))
}

/** Returns whether a body adds or removes few users of a list. Parts could not store a user twice. */
export function changesFewUsers(stored: Segment, body: unknown): boolean {
  if (!isObject(body) || !Array.isArray(body.included) || readPartKeys(body).length > 0) return false
  const users = new Set<unknown>(body.included)
  if (users.size < body.included.length || !body.included.every((user) => typeof user === 'string')) return false
  const { size } = users.symmetricDifference(new Set(stored.included))
  return size > 0 && size <= changedShareMax * users.size
}

export function isCausedByParts(error: unknown): boolean {
  return error instanceof FlagsError && causedByParts.includes(error.code)
}
