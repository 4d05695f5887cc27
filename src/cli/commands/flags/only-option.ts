import { Option } from 'commander'
import { findRollout } from '../../../authoring/edits/keep-hashes.ts'
import { serveOthersOff, servesOnly } from '../../../authoring/edits/only-targeted.ts'
import { hasStepsLeft } from '../../../authoring/releases/states.ts'
import { clusterNow } from '../../../base/cluster-clock.ts'
import { defaultEnvironment, getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
import type { Flag, Targeting } from '../../../evaluation/model/model.ts'
import { CommandError } from '../../command-error.ts'
import type { Session } from '../../connection/session.ts'

export function onlyOption(): Option {
  return new Option('--only', 'leave the flag off for all users that no rule or target selects')
}

/**
 * Returns what `--only` adds to the patch of a new rule or target. Without it, warns if the addition changes nothing.
 * `place` is the index of the first rule that it overrides.
 */
export function patchOthers(
  { environment = defaultEnvironment, warn }: Session,
  flag: Flag,
  {
    serve,
    only,
    percentage,
  }: { readonly serve: string; readonly percentage?: string; readonly only?: boolean | undefined },
  place = 0,
): Pick<Targeting, 'fallthrough'> {
  const fallthrough = serveOthersOff(flag, environment)
  const canLeaveOff = fallthrough !== undefined && fallthrough.variation !== serve
  const { targeting } = getEffectiveSettings(flag, environment)
  if (only && !canLeaveOff)
    throw new CommandError(
      fallthrough
        ? `--only gives ${serve} to everyone else, so --serve needs another variation.`
        : `--only gives everyone else the off variation, but ${flag.key} has none. Set its offVariation first.`,
    )
  if (only) {
    const rollout = findRollout(targeting.fallthrough)
    // The node warns about guarded releases.
    if (rollout && !rollout.guards?.length && hasStepsLeft(rollout, clusterNow()))
      warn('--only cancels the scheduled steps of the rollout')
    return { fallthrough }
  }
  if (servesOnly(serve, { ...targeting, rules: targeting.rules?.slice(place) }, clusterNow())) {
    const advice = canLeaveOff ? '. Use --only to leave them off' : ''
    const effect =
      percentage === undefined
        ? 'this makes no difference, because everyone else also'
        : 'the percentage only limits these users, and everyone else'
    warn(`${effect} gets ${serve} while ${flag.key} is on${advice}`)
  }
  return {}
}
