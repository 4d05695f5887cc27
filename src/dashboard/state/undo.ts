import { callApi, type Issue, Problem } from '../api/client.ts'
import { taskTexts } from '../texts/tasks.ts'
import { namespace } from './scope.ts'
import { showProblem, showToast, type Toast } from './toast.ts'
import { lastWrite, write } from './writes.ts'

/** A write to undo: all of its changes, or that of one flag or segment. */
export interface UndoRequest {
  readonly version: string
  readonly namespace?: string
  readonly kind?: string
  readonly key?: string
  /** Applies a change again that a concurrent one has overwritten. */
  readonly again?: boolean
}

/** Shows the result of the last write with its progress and an Undo button. */
export function showWritten(text: string, more: Pick<Toast, 'explain' | 'undo'> = {}): void {
  const travel = lastWrite.peek()
  const undo = travel && (() => void undoUnlessDeleting(travel.version).catch(showProblem))
  showToast({ text, travel, undo, ...more })
}

/** Asks first if the write has created something, as an import or a restore does. */
async function undoUnlessDeleting(version: string): Promise<void> {
  const options = { method: 'POST', body: { version, dryRun: true }, warnings: 'caller' } as const
  const planned = await callApi<{ readonly deleted: number }>('/undo', options).catch((error) => {
    // The undo itself explains a rejection.
    if (!(error instanceof Problem && error.status < 500)) throw error
  })
  if (!planned?.body.deleted) return undoWrite({ version })
  showToast({ text: taskTexts.undo.deletes(planned.body.deleted), undo: () => void undoWrite({ version }) })
}

/** Undoes a write, in all namespaces that it changed, or the change of one flag or segment. */
export async function undoWrite(
  { namespace: at = namespace.peek(), ...body }: UndoRequest,
  reason?: string,
  done: string = taskTexts.undo.done,
): Promise<void> {
  try {
    // Only the node knows whether an undo needs approval. If it does, the user is asked whether to propose it.
    const query = { namespace: body.key === undefined ? undefined : at, reason, propose: undefined }
    const options = { method: 'POST', query, body }
    const response = await write<{ readonly kept?: readonly Issue[] }>(body.key ?? '', '/undo', options)
    const kept = response.body.kept?.length ?? 0
    showWritten(kept > 0 ? `${done}. ${taskTexts.undo.kept(kept)}` : done)
  } catch (error) {
    const isChanged = error instanceof Problem && error.status === 412
    if (isChanged) showToast({ text: taskTexts.undo.changedSince(body.key), isBad: true })
    else showProblem(error)
  }
}
