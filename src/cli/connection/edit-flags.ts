import { setTimeout as delay } from 'node:timers/promises'
import type { Flag } from '../../evaluation/model/model.ts'
import { RejectedError } from '../command-error.ts'
import { type ApiClient, buildApiPath, withRequest } from './api-client.ts'
import { followRenames } from './follow-renames.ts'
import type { Session } from './session.ts'

/** Each round of competing commands has one winner, so at least this many can edit a flag at once. */
const attemptsMax = 30
const backoffStepMs = 20

/**
 * Reads flags, following renames, and lets `edit` patch them through the session that it receives. If someone else
 * changes one of them in between, the patch is rejected and `edit` runs again with the new state.
 */
export async function editFlags(
  session: Session,
  keys: readonly string[],
  edit: (flags: readonly Flag[], session: Session) => Promise<void>,
): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const first = await readFlags(session, keys)
    // A long list has several pages, so only a second read is sure to include every change up to the newest version.
    const flags = first.length > 1 ? await readFlags(session, keys) : first
    const ifMatch = first
      .map(({ version }) => version)
      .sort()
      .at(-1)
    const request: ApiClient['request'] = (asked) =>
      session.api.request(asked.method === 'PATCH' ? { ...asked, ifMatch } : asked)
    try {
      return await edit(flags, { ...session, api: withRequest(session.api, request) })
    } catch (error) {
      if (!(error instanceof RejectedError && error.code === 'VERSION_MISMATCH') || attempt === attemptsMax) throw error
      await delay(Math.random() * attempt * backoffStepMs)
    }
  }
}

export function editFlag(
  session: Session,
  key: string,
  edit: (flag: Flag, session: Session) => Promise<void>,
): Promise<void> {
  return editFlags(session, [key], ([flag], conditional) => edit(flag as Flag, conditional))
}

async function readFlags(session: Session, named: readonly string[]): Promise<readonly Flag[]> {
  const { api, namespace } = session
  const { keys, flags } = await followRenames(session, named)
  const byKey = new Map(flags.map((flag) => [flag.key, flag]))
  const found: Flag[] = []
  // Asking for a missing flag gets the node's explanation.
  for (const key of new Set(keys))
    found.push(
      byKey.get(key) ??
        ((await api.request({ method: 'GET', path: buildApiPath('flags', key), query: { namespace } })) as Flag),
    )
  return found
}
