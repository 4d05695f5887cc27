import { signal } from '@preact/signals'
import { findAffectedEnvironments } from '../../authoring/edits/affected.ts'
import { withPart } from '../../authoring/edits/merge-edits.ts'
import { toPartPath } from '../../authoring/edits/parts.ts'
import { clusterNow } from '../../base/cluster-clock.ts'
import { getEffectiveSettings, toFlagPatch } from '../../evaluation/model/effective-settings.ts'
import { buildApiPath } from '../api/client.ts'
import type { Flag, Serve } from '../api/types.ts'
import { formatExactTime } from '../components/format.ts'
import { texts } from '../texts.ts'
import { environments } from './scope.ts'
import { showProblem, showToast } from './toast.ts'
import { showWritten } from './undo.ts'
import { lastWrite, patchFlag, write } from './writes.ts'

/**
 * Returns the environments in which turning the flag on or off has an effect. Those without a switch of their own use
 * that of `default`.
 */
export function findSwitchEnvironments(flag: Flag, environment: string, enabled: boolean): readonly string[] {
  const switched = withPart(flag, toPartPath(environment, 'enabled'), enabled)
  const after = withPart(switched, toPartPath(environment, 'switchSchedule'), undefined)
  return findAffectedEnvironments(flag, after, environments.peek())
}

/** Returns the environments that a change to the default rule affects. */
export function findFallthroughEnvironments(flag: Flag, environment: string, fallthrough: Serve): readonly string[] {
  return findAffectedEnvironments(
    flag,
    withPart(flag, toPartPath(environment, 'fallthrough'), fallthrough),
    environments.peek(),
  )
}

/** Pending switches by `key|environment`, with their new state. */
export const flipping = signal<ReadonlyMap<string, boolean>>(new Map())

const noticeIntervalMs = 2_000

interface FlipOptions {
  readonly reason?: string | undefined
  /** Leaves a held stop, which an undo does not end. */
  readonly hold?: boolean
}

export async function flip(
  flag: Flag,
  environment: string,
  enabled: boolean,
  { reason, hold }: FlipOptions = {},
): Promise<void> {
  const name = `${flag.key}|${environment}`
  flipping.value = new Map(flipping.peek()).set(name, enabled)
  // The switch has already moved, which would look like success if the request is stuck.
  const notice = setInterval(showToast, noticeIntervalMs, { text: texts.switchOff.unconfirmed(flag.key) })
  try {
    await patchFlag(flag.key, toFlagPatch(environment, { enabled }), {
      query: { reason, hold: hold ? 'true' : undefined },
    })
    const text = enabled ? texts.switchOff.switchedOn : texts.switchOff.switchedOff
    const names = findSwitchEnvironments(flag, environment, enabled)
    const travel = lastWrite.peek()
    if (travel) lastWrite.value = { ...travel, switched: { environment, enabled } }
    const version = travel?.version
    const isExplained = reason !== undefined || version === undefined
    const next = getEffectiveSettings(flag, environment).switchSchedule.find(({ at }) => Date.parse(at) > clusterNow())
    const ended = next ? texts.switchOff.scheduleEnded(formatExactTime(next.at)) : ''
    showWritten(text(flag.key, names.length > 0 ? names : [environment]) + ended, {
      ...(!isExplained && { explain: (given) => void explain(flag, version, given) }),
      ...(hold && { undo: undefined }),
    })
  } catch (error) {
    showProblem(error)
  } finally {
    clearInterval(notice)
    const rest = new Map(flipping.peek())
    rest.delete(name)
    flipping.value = rest
  }
}

/** Adds a reason to a change that was made with one click. */
async function explain({ key, namespace }: Flag, version: string, reason: string): Promise<void> {
  const path = `${buildApiPath('flags', key)}/history/${encodeURIComponent(version)}/reason`
  try {
    await write(key, path, { method: 'POST', query: { namespace }, body: { reason } })
    showToast({ text: texts.entry.reasonAdded })
  } catch (error) {
    showProblem(error)
  }
}
