import { taskTexts } from '../texts/tasks.ts'
import { showWritten } from './undo.ts'
import { write } from './writes.ts'

interface Options {
  /** The patches apply to the settings of this environment. */
  readonly environment?: string
  /** Copies this environment's settings to `environment`. The patches must be empty. */
  readonly from?: string
  /** The flags as the patches were computed from them. The write fails if one has changed since. */
  readonly basedOn?: readonly { readonly version: string }[]
  readonly reason?: string
  /** The text of the message. */
  readonly done: string
}

/**
 * Changes several flags in one write, all or none. Each flag has a merge patch; null deletes it. Shows a message with
 * an Undo button. Throws Problem.
 */
export async function changeFlags(
  patches: Readonly<Record<string, object | null>>,
  { environment, from, basedOn = [], reason, done }: Options,
): Promise<void> {
  const newest = basedOn
    .map(({ version }) => version)
    .sort()
    .at(-1)
  const headers = newest === undefined ? undefined : { 'if-match': `"${newest}"` }
  const options = { method: 'PATCH', query: { environment, from, reason }, headers, body: patches }
  await write(Object.keys(patches)[0] ?? '', '/flags', options)
  showWritten(done)
}

/** Deletes flags. The audit log keeps them, so that users can restore them. Throws Problem. */
export function deleteFlags(keys: readonly string[], reason?: string): Promise<void> {
  const patches = Object.fromEntries(keys.map((key) => [key, null]))
  return changeFlags(patches, { reason, done: taskTexts.remove.done(keys) })
}
