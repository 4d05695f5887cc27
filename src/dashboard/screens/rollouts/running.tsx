import { useState } from 'preact/hooks'
import { patchIn, settingsIn } from '../../../evaluation/model/effective-settings.ts'
import { rolledOut, servedIn, weightsOf } from '../../../evaluation/model/served.ts'
import type { Flag, Rollout, ScheduleStep, Weight } from '../../api/types.ts'
import { Button } from '../../components/button.tsx'
import { percent } from '../../components/format.ts'
import { ReasonDialog } from '../../components/reason-dialog.tsx'
import { inheritedText } from '../../flags/turn-on-dialog.tsx'
import { environmentsServed } from '../../state/flip.ts'
import { environment, isProduction, may } from '../../state/scope.ts'
import { showProblem } from '../../state/toast.ts'
import { showWritten } from '../../state/undo.ts'
import { patchFlag } from '../../state/writes.ts'
import { texts } from '../../texts.ts'

/** A flag that serves several variations in an environment, or has a scheduled step. */
export interface Running {
  readonly flag: Flag
  readonly rollout: Rollout
  /** The current shares of all users. */
  readonly weights: readonly Weight[]
  /** The next scheduled step. */
  readonly next: ScheduleStep | undefined
}

/** Sorts scheduled rollouts first, then the last changed ones. */
export function runningIn(flags: Iterable<Flag>, environment: string, nowMs: number): readonly Running[] {
  const found = [...flags].flatMap((flag) => runningOf(flag, environment, nowMs) ?? [])
  return found.sort((a, b) => {
    if (a.next && b.next) return Date.parse(a.next.at) - Date.parse(b.next.at)
    return Number(Boolean(b.next)) - Number(Boolean(a.next)) || (a.flag.version < b.flag.version ? 1 : -1)
  })
}

function runningOf(flag: Flag, environment: string, nowMs: number): Running | undefined {
  const { fallthrough } = settingsIn(flag, environment).targeting
  const { enabled, weights } = servedIn(flag, environment, nowMs)
  if (!enabled || !fallthrough || !('rollout' in fallthrough)) return undefined
  const { rollout } = fallthrough
  const next = rollout.schedule?.find(({ at }) => Date.parse(at) > nowMs)
  const isDivided = weights.filter(({ weight }) => weight > 0).length > 1
  return next || isDivided ? { flag, rollout, weights, next } : undefined
}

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
  async function hold(target: Parameters<typeof holdAt>[2], reason: string): Promise<void> {
    try {
      await holdAt(running, name, target, reason)
      showWritten(t.held(flag.key, shareOf(flag, target.weights)))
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
        onClick={() => void hold({ weights: weightsOf({ rollout }, Date.now()), schedule: [] }, t.paused)}
      >
        {t.pause}
      </Button>
      <Button look="hasten" onClick={() => setHastening(true)}>
        {t.goOnNow}
      </Button>
      {isHastening && (
        <ReasonDialog
          heading={t.goOn(shareOf(flag, next.weights))}
          environment={name}
          isInProduction={production.length > 0}
          text={[t.goOnText, inheritedText(name, production)].filter(Boolean).join(' ')}
          action={t.goOnNow}
          onClose={() => setHastening(false)}
          onGo={(reason) => void hold({ weights: next.weights, schedule: later }, reason)}
        />
      )}
    </span>
  )
}

/** Returns `25%` for two variations, and `a 40%, b 35%, c 25%` for more. */
export function shareOf(flag: Flag, weights: readonly Weight[]): string {
  const share = rolledOut(flag, { enabled: true, weights })
  if (share !== undefined) return percent(share)
  return weights.map(({ variation, weight }) => `${variation} ${percent(weight)}`).join(', ')
}
