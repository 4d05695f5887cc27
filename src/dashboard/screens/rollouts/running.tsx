import { useState } from 'preact/hooks'
import { describeShares } from '../../../authoring/description/settings-text.ts'
import { clusterNow } from '../../../base/cluster-clock.ts'
import { toFlagPatch } from '../../../evaluation/model/effective-settings.ts'
import { createNextStepPatch, createPausePatch } from '../../../evaluation/model/pending-steps.ts'
import { type RunningRollout, resolveWeights } from '../../../evaluation/model/served.ts'
import type { Weight } from '../../api/types.ts'
import { Button } from '../../components/button.tsx'
import { now } from '../../components/format.ts'
import { ReasonDialog } from '../../components/reason-dialog.tsx'
import { PatchPreview } from '../../flags/impact.tsx'
import { inheritedText } from '../../flags/turn-on-dialog.tsx'
import { protections } from '../../state/approvals.ts'
import { findFallthroughEnvironments } from '../../state/flip.ts'
import { environment, hasPermission, isProduction } from '../../state/scope.ts'
import { showProblem } from '../../state/toast.ts'
import { showWritten } from '../../state/undo.ts'
import { patchFlag } from '../../state/writes.ts'
import { texts } from '../../texts.ts'

const t = texts.rollouts

/** Buttons to pause a rollout with steps and to run the next one. Shows nothing for other rollouts. */
export function Steps({ running }: { readonly running: RunningRollout }) {
  const [isHastening, setHastening] = useState(false)
  const { flag, next, rollout } = running
  const name = environment.value
  if (!next || !hasPermission('write')) return null
  async function hold(patch: object, weights: readonly Weight[], reason: string, done = t.held): Promise<void> {
    try {
      const headers = { 'if-match': `"${flag.version}"` }
      await patchFlag(flag.key, toFlagPatch(name, patch), { query: { reason }, headers })
      showWritten(done(flag.key, describeShares(flag, weights)))
    } catch (error) {
      showProblem(error)
    }
  }
  const affected = findFallthroughEnvironments(flag, name, {
    rollout: { ...rollout, weights: next.weights, schedule: [] },
  })
  const production = affected.filter(isProduction)
  function pause(): void {
    const weights = resolveWeights({ rollout }, clusterNow())
    void hold(createPausePatch(rollout, weights), weights, t.paused, t.pausedAt)
  }
  return (
    <span class="share">
      <Button look="pause" onClick={pause}>
        {t.pause}
      </Button>
      <Button look="hasten" onClick={() => setHastening(true)}>
        {t.goOnNow}
      </Button>
      {isHastening && (
        <ReasonDialog
          heading={t.goOn(describeShares(flag, next.weights))}
          environment={name}
          isInProduction={production.length > 0}
          text={[t.goOnText, inheritedText(name, production)].filter(Boolean).join(' ')}
          action={t.goOnNow}
          isProposed={affected.some((one) => protections.value.has(one))}
          onClose={() => setHastening(false)}
          onGo={(reason) => void hold(createNextStepPatch(rollout, now.value), next.weights, reason)}
        >
          <PatchPreview patches={{ [flag.key]: toFlagPatch(name, createNextStepPatch(rollout, now.value)) }} />
        </ReasonDialog>
      )}
    </span>
  )
}
