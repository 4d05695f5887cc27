import { withEnvironmentSettings } from '../../../authoring/edits/with-settings.ts'
import type { Warning } from '../../../authoring/warnings/warning.ts'
import { FlagsError } from '../../../base/errors.ts'
import { stampToWallMs } from '../../../base/register.ts'
import { isOnAt } from '../../../evaluation/compile/time/schedule.ts'
import {
  defaultEnvironment,
  getEffectiveSettings,
  listOverridingEnvironments,
} from '../../../evaluation/model/effective-settings.ts'
import { findRenameTarget } from '../../../evaluation/model/former-key.ts'
import type { FlagDefinition } from '../../../evaluation/model/model.ts'
import { canBeOn, describeStop } from '../../../evaluation/model/stop.ts'
import { sameJson } from '../../../evaluation/model/values/same-json.ts'
import { joinPath } from '../../../evaluation/model/values/well-formed.ts'
import type { FlagStop } from '../../../evaluation/ruleset/stops.ts'
import { isInitialized } from '../declared-environments.ts'
import type { Finding, PendingWrite } from '../pending-write.ts'
import { findStops } from './find-stops.ts'
import { decideVerdict, findIntent } from './intent.ts'
import { withFormerPercentages, withoutPendingSteps } from './percentages.ts'

const advice = 'To override this, turn the flag on or use apply --turn-on. To restart a release, use release --resume'
/** Changes between two checks of the clock. */
const checkedAtOnce = 100

/** Keeps stopped flags as they are, unless the write may end the stop. Ends the steps that a new stop cancels. */
export function* checkStops(write: PendingWrite): Iterable<Finding | undefined> {
  for (const [index, change] of write.changes.entries()) {
    if (index % checkedAtOnce === checkedAtOnce - 1) yield
    if (change.kind !== 'flag' || !change.after) continue
    const before = change.before as FlagDefinition | null
    const intent = findIntent(write.options, change)
    const listStops = (after: object) => findStops(write.stops, before, after as FlagDefinition, intent)
    if (listStops(change.after).length === 0 && !intent.stop?.held) continue
    // An earlier check may have adjusted the definition.
    const adjust = (after: object) => applyStops(write, listStops(after), before, after as FlagDefinition)
    const { flag, warnings } = adjust(change.after)
    if (flag !== change.after) yield { change, faults: [], adjust: (after) => adjust(after).flag }
    for (const warning of warnings) yield { change, faults: [], warning }
  }
}

/** Returns the environments that a change of `default` must not reach. */
function listIndependent({ environments }: PendingWrite, namespace: string): readonly string[] {
  return isInitialized(environments) ? environments.startingOff(namespace) : []
}

function applyStops(
  write: PendingWrite,
  stops: readonly FlagStop[],
  before: FlagDefinition | null,
  after: FlagDefinition,
): { readonly flag: FlagDefinition; readonly warnings: readonly Warning[] } {
  const { options, nowMs } = write
  const permissions = options.permissions.within(after.namespace)
  const intent = findIntent(options, after)
  const warnings = new Map<string, Warning>()
  function warn(code: Warning['code'], environment: string, name: string, stop: FlagStop, text: string): void {
    const path = environment === defaultEnvironment ? name : `${joinPath('environments', environment)}.${name}`
    const cause = describeStop(permissions.authors ? stop : { ...stop, by: undefined, reason: undefined })
    if (code === 'STOP_HOLDS' && failsIfOvertaken(write, after, stop, environment))
      throw new FlagsError(
        'STOPPED',
        `${after.key} is still ${stop.action === 'off' ? 'off' : 'stopped'}, because ${cause}, which you may not have seen. Nothing was changed. To turn it on anyway, try again.`,
      )
    warnings.set(path, { code, path, message: text.replace('CAUSE', () => cause) })
  }

  let flag = after
  // A key cannot change the environments that it does not see.
  const inForce = stops.filter(
    ({ isOverruled, environment }) =>
      !isOverruled && (environment === defaultEnvironment || permissions.seesEnvironment(environment)),
  )
  // `default` comes first, because other environments inherit the result.
  inForce.sort((a, b) => Number(b.environment === defaultEnvironment) - Number(a.environment === defaultEnvironment))
  // A former key has no settings of its own, so the renamed flag shows which environments are independent.
  const newKey = findRenameTarget(before)
  const current = (newKey && write.stored.flag(after.namespace, newKey)) || before
  const covered = inForce.flatMap((stop) =>
    environmentsUnder(stop, current, after).map((name) => ({ stop, name, verdict: decideVerdict(intent, stop, name) })),
  )
  for (const { stop, name, verdict } of covered) {
    if (verdict !== 'keep') continue
    if (stop.action === 'off') {
      const wouldBeOn = canBeOn(getEffectiveSettings(flag, name))
      if (wouldBeOn || !hasOwnSwitch(flag, name))
        flag = withEnvironmentSettings(flag, name, { enabled: false, switchSchedule: undefined })
      if (wouldBeOn) warn('STOP_HOLDS', name, 'enabled', stop, `stays off, because CAUSE. ${advice}`)
    }
    if (!stop.held || !before || intent.isDirect) continue
    // While the flag stays off, an undo may restore percentages from after the stop. Going further back may only
    // lower them, and leaves out the steps that were still to come.
    const undone = stop.action === 'off' ? intent.undoes : undefined
    if (undone !== undefined && undone > stop.stamp) continue
    const earlier = stop.action === 'off' ? (undone ?? intent.returnsTo) : undefined
    const kept = withFormerPercentages(
      before,
      flag,
      name,
      earlier ? { thenMs: stampToWallMs(earlier), nowMs } : undefined,
    )
    if (kept.hasKept) warn('STOP_HOLDS', name, 'fallthrough', stop, `keeps its percentages, because CAUSE. ${advice}`)
    flag = kept.flag
  }
  for (const { stop, name, verdict } of covered) {
    if (verdict === 'warn' && stop.action === 'off' && goesOn(before, flag, name, nowMs))
      warn(
        'SWITCH_OFF_ENDED',
        name,
        'enabled',
        stop,
        'goes back on even though CAUSE. To keep a flag off, use off --hold',
      )
  }
  const stopped = intent.stop?.held ? intent.stop.environments : []
  for (const name of stopped) flag = withoutPendingSteps(flag, name, nowMs, listIndependent(write, flag.namespace))
  return { flag, warnings: [...warnings.values()] }
}

/** An explicit request to turn the flag on must not look successful. Callers opt in by saying what they have seen. */
function failsIfOvertaken(
  { options }: PendingWrite,
  flag: FlagDefinition,
  stop: FlagStop,
  environment: string,
): boolean {
  const intent = options.getIntent?.(flag)
  return (
    options.isUnseen !== undefined && intent?.isDirect === true && decideVerdict(intent, stop, environment) === 'end'
  )
}

/** Returns the environment of a stop, and for `default` also those that have inherited the stop. */
function environmentsUnder(stop: FlagStop, before: FlagDefinition | null, after: FlagDefinition): readonly string[] {
  if (stop.environment !== defaultEnvironment) return [stop.environment]
  const properties = stop.action === 'off' ? (['enabled', 'switchSchedule'] as const) : (['fallthrough'] as const)
  const independent = before ? listOverridingEnvironments(before, ...properties) : stop.exempt
  // An earlier write may have copied the stopped percentages into an environment, where they must stay stopped.
  const hasCopy = (name: string) =>
    before !== null && sameJson(getEffectiveSettings(before, name).targeting.fallthrough, before.fallthrough)
  const isExempt = (name: string) =>
    independent.includes(name) && (stop.action === 'off' ? stop.exempt.includes(name) : !hasCopy(name))
  return [defaultEnvironment, ...listOverridingEnvironments(after, ...properties).filter((name) => !isExempt(name))]
}

export function hasOwnSwitch(flag: FlagDefinition, environment: string): boolean {
  return (
    environment === defaultEnvironment ||
    listOverridingEnvironments(flag, 'enabled', 'switchSchedule').includes(environment)
  )
}

/** Returns whether a write turns a flag on, or gives it a new schedule that does. */
function goesOn(before: FlagDefinition | null, after: FlagDefinition, environment: string, nowMs: number): boolean {
  const next = getEffectiveSettings(after, environment)
  if (!before) return canBeOn(next)
  const former = getEffectiveSettings(before, environment)
  if (isOnAt(former, nowMs)) return false
  return isOnAt(next, nowMs) || (canBeOn(next) && !sameJson(former.switchSchedule, next.switchSchedule))
}
