import { ReasonDialog } from '../components/reason-dialog.tsx'
import { protections } from '../state/approvals.ts'
import { deleteFlags } from '../state/bulk.ts'
import { showProblem } from '../state/toast.ts'
import { taskTexts } from '../texts/tasks.ts'
import { Evaluations } from './evaluations.tsx'
import { PatchPreview } from './impact.tsx'

const t = taskTexts.remove

interface DeleteFlagsProps {
  readonly keys: readonly string[]
  readonly onClose: () => void
  /** Called after the flags are deleted. */
  readonly onDone?: () => void
}

/** Asks before it deletes flags. */
export function DeleteFlags({ keys, onClose, onDone }: DeleteFlagsProps) {
  return (
    <ReasonDialog
      heading={t.heading(keys)}
      text={t.text}
      action={t.action}
      isDestructive
      isProposed={protections.value.size > 0}
      onClose={onClose}
      onGo={(reason) => void deleteFlags(keys, reason).then(onDone, showProblem)}
    >
      <PatchPreview patches={Object.fromEntries(keys.map((key) => [key, null]))} />
      <Evaluations keys={keys} environment="" isDestructive />
    </ReasonDialog>
  )
}
