import { findRenameTarget } from '../../evaluation/model/former-key.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import { readFlagsByKey } from './read-pages.ts'
import type { Session } from './session.ts'

/** Replaces former keys with the new ones, so that messages and receipts describe the flags that change. */
export async function followRenames(
  session: Session,
  named: readonly string[],
): Promise<{ readonly keys: readonly string[]; readonly flags: readonly Flag[] }> {
  const flags = await readFlagsByKey(session, named)
  const renamed = new Map(flags.map((flag) => [flag.key, findRenameTarget(flag)]))
  const keys = named.map((key) => renamed.get(key) ?? key)
  if (keys.every((key, index) => key === named[index])) return { keys, flags }
  for (const [key, to] of renamed) if (to) session.warn(`${key} was renamed, so the change applies to ${to}`)
  return { keys, flags: await readFlagsByKey(session, keys) }
}

/** Returns the key of the flag that changes. A command that edits what it has read must not read a former key. */
export async function followRename(session: Session, named: string): Promise<string> {
  const { keys } = await followRenames(session, [named])
  return keys[0] ?? named
}
