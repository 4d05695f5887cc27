import { useState } from 'preact/hooks'
import type { Flag } from '../../../dashboard/api/types.ts'
import { Button } from '../../../dashboard/components/button.tsx'
import { ReasonDialog } from '../../../dashboard/components/reason-dialog.tsx'
import { PatchPreview } from '../../../dashboard/flags/impact.tsx'
import { inheritedText } from '../../../dashboard/flags/turn-on-dialog.tsx'
import { protections } from '../../../dashboard/state/approvals.ts'
import { findFallthroughEnvironments } from '../../../dashboard/state/flip.ts'
import { environment, isProduction } from '../../../dashboard/state/scope.ts'
import { showProblem } from '../../../dashboard/state/toast.ts'
import { showWritten } from '../../../dashboard/state/undo.ts'
import { patchFlag } from '../../../dashboard/state/writes.ts'
import { toFlagPatch } from '../../../evaluation/model/effective-settings.ts'
import { listOtherEnvironments } from './other-environments.ts'
import { experimentTexts as t } from './texts.ts'

interface ServeWinnerProps {
  readonly flag: Flag
  readonly variation: string
  /** True while the page advises to wait, so that the button is not the main one. */
  readonly isEarly: boolean
}

/** Serves the better variation to everyone, and ends the experiment if the user wants it. */
export function ServeWinner({ flag, variation, isEarly }: ServeWinnerProps) {
  const [isAsked, setAsked] = useState(false)
  const [wantsToEnd, setEnding] = useState<boolean>()
  const others = listOtherEnvironments(flag)
  const name = environment.value
  const affected = findFallthroughEnvironments(flag, name, { variation })
  const production = affected.filter(isProduction)
  // By default, the experiment continues if production does not get the winner.
  const isEnding = wantsToEnd ?? others.filter(isProduction).every((one) => affected.includes(one))
  const patch = { ...toFlagPatch(name, { fallthrough: { variation } }), ...(isEnding && { experiment: null }) }
  async function serve(reason: string): Promise<void> {
    try {
      await patchFlag(flag.key, patch, { query: { reason }, headers: { 'if-match': `"${flag.version}"` } })
      showWritten(t.served(variation, name))
    } catch (error) {
      showProblem(error)
    }
  }
  return (
    <>
      <Button look={isEarly ? '' : 'primary'} onClick={() => setAsked(true)}>
        {t.serve(variation)}
      </Button>
      {isAsked && (
        <ReasonDialog
          heading={`${t.serve(variation)}?`}
          environment={name}
          isInProduction={production.length > 0}
          text={[t.serveText(variation, name), inheritedText(name, production)].filter(Boolean).join(' ')}
          action={t.serve(variation)}
          isProposed={affected.some((one) => protections.value.has(one))}
          onClose={() => setAsked(false)}
          onGo={(reason) => void serve(reason)}
        >
          <PatchPreview patches={{ [flag.key]: patch }} />
          <label class="check">
            <input type="checkbox" checked={isEnding} onChange={() => setEnding(!isEnding)} />
            {t.end}
          </label>
          {isEnding && others.length > 0 && <p class="note">{t.alsoEnds(others)}</p>}
        </ReasonDialog>
      )}
    </>
  )
}
