import { useState } from 'preact/hooks'
import { callApi, type RejectedWrite, rejectedWrite } from '../../../dashboard/api/client.ts'
import { ReasonDialog } from '../../../dashboard/components/reason-dialog.tsx'
import { ImpactPreview } from '../../../dashboard/flags/impact.tsx'
import { hasPermission } from '../../../dashboard/state/scope.ts'
import { showProblem, showToast } from '../../../dashboard/state/toast.ts'
import { showProposed } from '../../../dashboard/state/writes.ts'
import { proposalTexts as t } from './texts.ts'

/** Offers to propose a write that requires approval. In an emergency, administrators can apply it. */
export function ProposeDialog() {
  return rejectedWrite.value ? <Propose refused={rejectedWrite.value} /> : null
}

function Propose({ refused }: { readonly refused: RejectedWrite }) {
  const [isEmergency, setEmergency] = useState(false)
  async function repeat(reason: string): Promise<void> {
    const { path, options } = refused
    const query = { ...options.query, reason, [isEmergency ? 'emergency' : 'propose']: 'true' }
    try {
      const { body } = await callApi<{ readonly id: string }>(path, { ...options, query })
      if (!isEmergency) return showProposed(body, options)
      options.onProposed?.()
      showToast({ text: t.appliedNow })
    } catch (error) {
      showProblem(error)
    }
  }
  return (
    <ReasonDialog
      heading={t.heading}
      text={t.text}
      action={isEmergency ? t.applyNow : t.propose}
      isDestructive={isEmergency}
      given={String(refused.options.query?.reason ?? '')}
      needsReason={isEmergency}
      onClose={() => {
        rejectedWrite.value = undefined
      }}
      onGo={(reason) => void repeat(reason)}
    >
      {!refused.path.startsWith('/environments') && <ImpactPreview path={refused.path} {...refused.options} />}
      {hasPermission('admin') && (
        <label class="check">
          <input
            type="checkbox"
            checked={isEmergency}
            onChange={(event) => setEmergency(event.currentTarget.checked)}
          />
          {t.emergency}
        </label>
      )}
    </ReasonDialog>
  )
}
