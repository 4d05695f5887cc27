import { useState } from 'preact/hooks'
import { describeShares } from '../../../authoring/description/settings-text.ts'
import { patchIn } from '../../../evaluation/model/effective-settings.ts'
import { type Running, weightsOf } from '../../../evaluation/model/served.ts'
import type { ScheduleStep, Weight } from '../../api/types.ts'
import { Button } from '../../components/button.tsx'
import { ReasonDialog } from '../../components/reason-dialog.tsx'
import { inheritedText } from '../../flags/turn-on-dialog.tsx'
import { protections } from '../../state/approvals.ts'
import { environmentsServed } from '../../state/flip.ts'
import { environment, isProduction, may } from '../../state/scope.ts'
import { showProblem } from '../../state/toast.ts'
import { showWritten } from '../../state/undo.ts'
import { patchFlag } from '../../state/writes.ts'
import { texts } from '../../texts.ts'

/** Sets the weights, and keeps only the remaining steps of the schedule. */
export async function holdAt(
  { flag, rollout }: Running,
  environment: string,
  { weights, schedule }: { readonly weights: readonly Weight[]; readonly schedule: readonly ScheduleStep[] },
  reason: string,
): Promise<void> {
  const left = schedule.length > 0 ? { schedule } : { schedule: null, curve: null }
  const patch = patchIn(environment, { fallthrough: { rollout: { ...rollout, weights, ...left } } })
  const headers = { 'if-match': `"${flag.version}"` }
  await patchFlag(flag.key, patch, { query: { reason }, headers })
}

const t = texts.rollouts

/** Buttons to pause a scheduled rollout and to run its next step. Shows nothing for other rollouts. */
export function Steps({ running }: { readonly running: Running }) {
  const [isHastening, setHastening] = useState(false)
  const { flag, next, rollout } = running
  const name = environment.value
  if (!next || !may('write')) return null
  async function hold(target: Parameters<typeof holdAt>[2], reason: string, done = t.held): Promise<void> {
    try {
      await holdAt(running, name, target, reason)
      showWritten(done(flag.key, describeShares(flag, target.weights)))
    } catch (error) {
      showProblem(error)
    }
  }
  const affected = environmentsServed(flag, name, { rollout: { ...rollout, weights: next.weights, schedule: [] } })
  const production = affected.filter(isProduction)
  const later = rollout.schedule?.filter(({ at }) => Date.parse(at) > Date.parse(next.at)) ?? []
  return (
    <span class="share">
      <Button
        look="pause"
        onClick={() => void hold({ weights: weightsOf({ rollout }, Date.now()), schedule: [] }, t.paused, t.pausedAt)}
      >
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
          onGo={(reason) => void hold({ weights: next.weights, schedule: later }, reason)}
        />
      )}
    </span>
  )
}
